/** A release grants names and access before its pods start, and withdraws them only when the earlier pods are gone. */

import { composeNames, equalJson, linkNames, readJson, resourceTypes } from '@flotilla/api';
import { sleep } from '@flotilla/base';
import {
  annotationOf,
  fieldAt,
  isWorkload,
  kindOf,
  listAt,
  outlasting,
  recordAt,
  type Session,
  textAt,
  withAnnotation,
  withField,
} from '@flotilla/records';
import type { Step } from '../plan/step.ts';
import { listSelected } from '../wait/revisions.ts';

const pollMs = 200;
/** A pod on a node that is off never finishes its grace period. */
const stopMsMax = 5_000;

/**
 * The form of a NetworkPolicy or Service that serves both the earlier pods and the new ones.
 * @returns undefined if the step withdraws nothing
 */
export function withEarlierAccess(step: Step, steps: readonly Step[]): Step | undefined {
  if (step.action !== 'update') return undefined;
  if (kindOf(step) === 'Service') return withEarlierNames(step, steps);
  return kindOf(step) === 'NetworkPolicy.networking.k8s.io' ? withEarlierRules(step) : undefined;
}

function withEarlierNames(step: Step, steps: readonly Step[]): Step | undefined {
  const aliasesOf = (object: Step['result']) => annotationOf(object, composeNames.aliasesAnnotation)?.split(',') ?? [];
  // A name that has moved to another Service would lead to both.
  const services = steps.filter((other) => kindOf(other) === 'Service' && other.namespace === step.namespace);
  const wanted = services.flatMap(({ name, object }) => [name, ...aliasesOf(object)]);
  const withdrawn = aliasesOf(step.live).filter((name) => !wanted.includes(name));
  if (withdrawn.length === 0) return undefined;

  const names = [...aliasesOf(step.object), ...withdrawn].join(',');
  return { ...step, object: withAnnotation(step.object, composeNames.aliasesAnnotation, names) };
}

function withEarlierRules(step: Step): Step | undefined {
  const [now, next] = [recordAt(step.live, 'spec'), recordAt(step.result, 'spec')];
  if (!equalJson(now['podSelector'], next['podSelector'])) return undefined;

  let object = withEarlierNetworks(step);
  for (const [type, field, side] of directions) {
    if (!listAt(next, 'policyTypes').includes(type)) continue;
    // A policy without this type has let everything pass, as the empty rule does.
    const earlier = listAt(now, 'policyTypes').includes(type) ? grantsOf(listAt(now, field), side) : [{}];
    const wanted = grantsOf(listAt(next, field), side);
    const withdrawn = earlier.filter((grant) => !wanted.some((other) => equalJson(other, grant)));
    if (withdrawn.length > 0) object = withField(object, ['spec', field], [...listAt(next, field), ...withdrawn]);
  }
  return object === step.object ? undefined : { ...step, object };
}

/** The links to other Compose projects follow this annotation. */
function withEarlierNetworks({ live, object }: Step): Step['object'] {
  const key = linkNames.membershipAnnotation;
  const [earlier, wanted] = [live, object].map((one) => recordAt(readJson(annotationOf(one, key) ?? '').value));
  const both = { ...earlier, ...wanted };
  return equalJson(both, wanted) ? object : withAnnotation(object, key, JSON.stringify(both));
}

const directions = [
  ['Ingress', 'ingress', 'from'],
  ['Egress', 'egress', 'to'],
] as const;

/** Splits rules into one for each peer, so that a rule which only gains a peer withdraws nothing. */
function grantsOf(rules: readonly unknown[], side: string): readonly unknown[] {
  const split = (peer: unknown) => {
    const [expression, second] = listAt(peer, 'podSelector', 'matchExpressions');
    if (textAt(expression, 'operator') !== 'In' || second !== undefined) return [peer];
    return listAt(expression, 'values').map((value) =>
      withField(peer, ['podSelector', 'matchExpressions'], [withField(expression, ['values'], [value])]),
    );
  };
  return rules.flatMap((rule) => {
    const peers = listAt(rule, side).flatMap(split);
    return peers.length === 0 ? [rule] : peers.map((peer) => withField(rule, [side], [peer]));
  });
}

/** Waits while earlier pods of the workloads finish their requests, at most for their grace period. */
export async function awaitDrainingPods(session: Session, steps: readonly Step[]): Promise<void> {
  const { clock } = session.client;
  const startMs = clock.monotonicMs();
  for (const { live } of steps.filter(isWorkload)) {
    if (live === undefined || fieldAt(live, 'spec', 'selector') === undefined) continue;
    for (;;) {
      const pods = (await outlasting(session, () => listSelected(session, resourceTypes.pods, live))) ?? [];
      const graces = pods.flatMap(({ metadata }) => metadata.deletionGracePeriodSeconds ?? []).map(Number);
      const limitMs = Math.min(Math.max(...graces) * 1_000 + stopMsMax, session.timeoutMs);
      if (clock.monotonicMs() - startMs >= limitMs) break;
      await sleep(clock, pollMs, session.signal);
    }
  }
}
