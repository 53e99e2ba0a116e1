import type { KubernetesObject, Persisted, ResourceNames } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { analysers } from './analysers.ts';
import { type ReportOutput, renderReport } from './render.ts';
import { diagnose } from './report.ts';

export { analyseCluster } from './analysers.ts';
export { byApplication } from './applications.ts';
export { type Finding, type Fix, type ObjectRef, refOf, type Warning } from './finding.ts';
export { type HostProblems, withHostProblems } from './host-problems.ts';
export { type BackupSchedule, backupScheduleOf } from './infrastructure/backup.ts';
export { lastCompleteBackup } from './infrastructure/restore-advice.ts';
export { Redactor } from './logs/redact.ts';
export type { NodePlacement } from './placement.ts';
export { type ReportOutput, renderReport, renderWarnings } from './render.ts';
export {
  diagnose,
  diagnoseApplication,
  diagnoseCluster,
  diagnoseConnection,
  diagnoseInfrastructure,
  diagnoseStoreLearners,
  type Report,
} from './report.ts';
export { Snapshot } from './snapshot.ts';
export type { View } from './view.ts';
export { diskWarnings } from './warnings.ts';
export { workloadOf } from './workloads.ts';

/** The kinds that have an analyser of their own, by plural. */
export const explainedKinds: readonly string[] = analysers.map(({ type }) => type.plural);

/**
 * Diagnoses an object and renders the report as text.
 * @throws StatusError or ConnectionError if the API server fails
 */
export async function why(client: ApiClient, type: ResourceNames, object: Persisted<KubernetesObject>): Promise<ReportOutput> {
  return renderReport(await diagnose(client, type, object, { placement: 'unschedulable', includesTraffic: true }));
}
export { correctedMemoryLimit } from './pods/memory-unit.ts';
