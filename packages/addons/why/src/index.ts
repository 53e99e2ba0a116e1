import type { KubernetesObject, Persisted, ResourceNames } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { analysers } from './analysers.js';
import { type ReportOutput, renderReport } from './render.js';
import { diagnose } from './report.js';

export type { Finding, Fix, ObjectRef, Warning } from './finding.js';
export { type HostProblems, withHostProblems } from './host-problems.js';
export { type BackupSchedule, backupScheduleOf } from './infrastructure/backup.js';
export type { NodePlacement } from './placement.js';
export { type ReportOutput, renderReport, renderWarnings } from './render.js';
export {
  diagnose,
  diagnoseCluster,
  diagnoseConnection,
  diagnoseInfrastructure,
  diagnoseStoreLearners,
  type Report,
} from './report.js';
export { diskWarnings } from './warnings.js';

/** The kinds that have an analyser of their own, by plural. */
export const explainedKinds: readonly string[] = analysers.map(({ type }) => type.plural);

/**
 * Diagnoses an object and renders the report as text.
 * @throws StatusError or ConnectionError if the API server fails
 */
export async function why(client: ApiClient, type: ResourceNames, object: Persisted<KubernetesObject>): Promise<ReportOutput> {
  return renderReport(await diagnose(client, type, object, { placement: 'unschedulable', includesTraffic: true }));
}
export { correctedMemoryLimit } from './pods/memory-unit.js';
