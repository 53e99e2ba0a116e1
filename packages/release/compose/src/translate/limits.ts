/** A service's `pids_limit`, `ulimits`, `oom_score_adj` and `tmpfs` options. The node decides how much of them it permits. */

import { type ComposeLimits, composeNames, isTmpfsOption, ulimitNames } from '@flotilla/api';
import { textAt } from '@flotilla/records';
import type { Context, Member } from './member.ts';
import type { Mount } from './model.ts';
import type { Mounts } from './pod-volumes.ts';
import { findLive } from './running.ts';

/** The annotation of the service's pods. There is none without such keys, so that other services do not restart for it. */
export function limitsAnnotationOf(context: Context, member: Member, mounts: Mounts): Record<string, string> {
  const { name, label, service } = member;
  const { oom_score_adj: oomScoreAdj } = service;
  const pids = Number(service.deploy?.resources?.limits?.pids ?? service.pids_limit);
  const ulimits = ulimitsOf(context, member);
  const tmpfs = [...mounts.tmpfs].map(([path, mount]) => [path, tmpfsOptionsOf(context, member, mount)]);
  const limits: ComposeLimits = {
    ...(pids > 0 && { pids }),
    ...(ulimits.length > 0 && { ulimits: Object.fromEntries(ulimits) }),
    ...(oomScoreAdj !== undefined && { oomScoreAdj }),
    ...(tmpfs.length > 0 && { tmpfs: Object.fromEntries(tmpfs) }),
  };
  if (Object.keys(limits).length === 0) return {};

  const live = findLive(context.facts, 'Deployment', label);
  if (live !== undefined && !textAt(live, 'spec', 'template', 'metadata', 'annotations', composeNames.limitsAnnotation))
    context.report.note(`Restarts: ${name}, so that its limits and tmpfs options apply as in Docker`);
  const mayLowerScore = service.privileged || service.cap_add?.some((one) => /^(CAP_)?SYS_RESOURCE$/i.test(one));
  if (oomScoreAdj !== undefined && oomScoreAdj < 0 && !mayLowerScore)
    context.report.note(`Clamped: oom_score_adj of ${name}, because only a service with "cap_add: [SYS_RESOURCE]" may lower it`);
  return { [composeNames.limitsAnnotation]: JSON.stringify(limits) };
}

function ulimitsOf({ report }: Context, { name, service }: Member): (readonly [string, readonly [number, number]])[] {
  // Some files spell "unlimited" as the largest 64-bit integer.
  const exact = (value = 0) => (Number.isSafeInteger(value) && value >= 0 ? value : -1);
  return Object.entries(service.ulimits ?? {}).flatMap(([key, value]) => {
    if (!ulimitNames.includes(key)) return report.ignore(name, `ulimits.${key}`, 'Linux has no such limit') ?? [];
    const { soft, hard } = typeof value === 'number' ? { soft: value, hard: value } : value;
    return [[key, [exact(soft), exact(hard)]] as const];
  });
}

function tmpfsOptionsOf({ report }: Context, { name }: Member, { target, tmpfs = {}, read_only }: Mount): readonly string[] {
  const { size, mode } = tmpfs;
  const options = tmpfs.options ?? [
    ...(Number(size) > 0 ? [`size=${size}`] : []),
    ...(mode ? [`mode=${(mode & 0o7777).toString(8)}`] : []),
    ...(read_only ? ['ro'] : []),
  ];
  for (const option of options)
    if (!isTmpfsOption(option)) report.ignore(name, `the option ${option} of ${target}`, 'nodes have no such tmpfs option');
  return options.filter(isTmpfsOption);
}
