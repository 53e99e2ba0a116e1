import { fieldAt, isJob, nameIn } from '../objects.js';
import type { Action, Plan, Step } from './step.js';

const verbs: Readonly<Record<Action, string>> = { create: 'create', update: 'update', replace: 'run', await: 'wait', keep: '' };

/** @param images what will be loaded, one line each */
export function renderPlan(home: string, { steps, warnings, unchecked }: Plan, images: readonly string[]): readonly string[] {
  const active = steps.filter(({ action }) => action !== 'keep');
  const width = Math.max(...active.map((step) => nameIn(home, step).length));
  const rows = active.map(
    (step) => `  ${verbOf(step).padEnd(7)} ${nameIn(home, step).padEnd(width)}  ${step.details.join(', ')}`,
  );

  const keptCount = steps.length - active.length;
  const lines = [...images.map((line) => `  image   ${line}`), ...rows.map((row) => row.trimEnd())];
  if (keptCount > 0) lines.push(`  ${keptCount} unchanged`);

  return [
    ...(active.length === 0 ? [`Nothing to change in namespace ${home}.`] : [`Plan for namespace ${home}:`, ...lines]),
    ...warnings.map((warning) => `Warning: ${warning}`),
    ...unchecked.map((subject) => `Not checked: ${subject}`),
  ];
}

function verbOf(step: Step): string {
  const createsJob = isJob(step) && ['create', 'replace'].includes(step.action);
  if (!createsJob) return verbs[step.action];
  return fieldAt(step.object, 'spec', 'suspend') === true ? 'create' : 'run';
}
