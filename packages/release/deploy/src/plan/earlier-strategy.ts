import { fieldAt, kindOf, textAt, withField } from '@flotilla/records';
import { composeTemplateOf } from './compose-service.ts';
import type { Step } from './step.ts';

/**
 * The pod of a Compose service that writes to a claim lets no other pod of that service onto its node. With one node, a rolling
 * update would wait for ever, so the release that drops the claim still stops the pod first.
 * @returns the form of the Deployment until its new pods are ready, or undefined if that is its final form
 */
export function withEarlierStrategy(step: Step): Step | undefined {
  if (step.action !== 'update' || kindOf(step) !== 'Deployment.apps' || !step.changesTemplate) return undefined;

  const isAlone = fieldAt(composeTemplateOf(step.live), 'spec', 'affinity', 'podAntiAffinity') !== undefined;
  const [now, next] = [step.live, step.result].map((object) => textAt(object, 'spec', 'strategy', 'type'));
  if (!isAlone || now !== 'Recreate' || next === now) return undefined;
  return { ...step, object: withField(step.object, ['spec', 'strategy'], { type: now }) };
}
