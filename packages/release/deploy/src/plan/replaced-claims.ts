import { resourceTypes } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { fieldAt, isWorkload, kindOf, type Live, listLive, type Named, type Session } from '@flotilla/records';
import { isClaimOf, writableClaimsOf } from './claims.ts';
import { composeTemplateOf } from './compose-service.ts';
import type { Step } from './step.ts';

/**
 * @param leaving the objects that have left the files
 * @throws ConfigError if the workloads stop writing to a claim, and start on a new and empty one
 */
export async function refuseReplacedClaims(session: Session, steps: readonly Step[], leaving: readonly Live[]): Promise<void> {
  const nameOf = ({ namespace }: Named, claim: string) => (namespace === session.home ? claim : `${namespace}/${claim}`);
  const claimsOf = (workload: Named, object: Step['result']) =>
    (isWorkload(workload) ? writableClaimsOf(workload, object) : []).map(({ claimName, name }) =>
      nameOf(workload, claimName ?? `${name}-${workload.name}-0`),
    );
  const wanted = steps.flatMap((step) => claimsOf(step, step.object));
  // The translation of a Compose project has asked about the claims of its services.
  const isProject = steps.some(({ object }) => composeTemplateOf(object) !== undefined);
  const earlier = [...steps, ...leaving].filter(({ live }) => !isProject || composeTemplateOf(live) === undefined);
  const dropped = earlier.flatMap((one) => claimsOf(one, one.live)).filter((claim) => !wanted.includes(claim));
  if (dropped.length === 0) return;

  const empty: string[] = [];
  for (const step of steps.filter(({ action }) => action === 'create')) {
    const hasSource = ['volumeName', 'dataSource', 'dataSourceRef', 'selector'].some((field) =>
      fieldAt(step.object, 'spec', field),
    );
    if (kindOf(step) === 'PersistentVolumeClaim' && !hasSource) empty.push(nameOf(step, step.name));
    if (kindOf(step) !== 'StatefulSet.apps') continue;

    const existing = (await listLive(session, resourceTypes.persistentVolumeClaims, step.namespace)) ?? [];
    const templates = writableClaimsOf(step, step.object).filter(({ claimName }) => claimName === undefined);
    if (!existing.some(({ name }) => isClaimOf(step.object, name)))
      empty.push(...templates.map(({ name }) => nameOf(step, `${name}-${step.name}-0`)));
  }

  const used = empty.filter((claim) => wanted.includes(claim));
  if (used.length === 0) return;
  const same = isProject ? 'pass --mount VOLUME=claim:CLAIM' : 'keep the earlier name of the claim or StatefulSet';
  throw new ConfigError(
    `nothing was changed, because the application would stop using its data in ${[...new Set(dropped)].join(', ')}, and start empty in ${used.join(', ')}. ` +
      `If that is the same data, ${same}. Otherwise pass --new-claims`,
  );
}
