import { isUnwrittenFileClaim } from '@flotilla/api';
import { type Column, cellText, type Row } from './table-rows.ts';

type Cells = Readonly<Record<string, string>>;

/** By resource plural: returns a Table row's problem, or undefined if it is healthy. */
const rules: Readonly<Record<string, (cells: Cells, row: Row) => string | undefined>> = {
  pods: ({ Status = '', Ready = '' }) => {
    if (['Completed', 'Succeeded', 'Terminating'].includes(Status)) return undefined;
    if (Status !== 'Running') return Status;
    return allOf(Ready) ? undefined : `${Ready} containers ready`;
  },
  deployments: ({ Ready = '' }) => (Ready === 'Ended' || allOf(Ready) ? undefined : `${Ready} pods ready`),
  statefulsets: ({ Ready = '' }) => (allOf(Ready) ? undefined : `${Ready} pods ready`),
  daemonsets: ({ Desired = '', Ready = '' }) => (Desired === Ready ? undefined : `${Ready}/${Desired} pods ready`),
  jobs: ({ Status = '' }) => (['Failed', 'FailureTarget'].includes(Status) ? Status : undefined),
  nodes: ({ Status = '' }) => (Status === 'Ready' ? undefined : Status),
  persistentvolumeclaims: ({ Status = '' }, { object: { metadata } }) => {
    // The claim of a Compose service's mounted file needs no volume until the service writes to that.
    const isUnwrittenFile = Status === 'Pending' && isUnwrittenFileClaim({ metadata, spec: {} });
    return Status === 'Bound' || isUnwrittenFile ? undefined : Status;
  },
  persistentvolumes: ({ Status = '' }) => (Status === 'Failed' ? Status : undefined),
  namespaces: ({ Status = '' }) => (Status === 'Active' ? undefined : Status),
  apiservices: ({ Available = '' }) => (Available === 'True' ? undefined : Available),
};

/** Whether a ready count such as `2/3` is complete. */
function allOf(ready: string): boolean {
  const [have, want] = ready.split('/');
  return have === want;
}

/** Caches each row's problem. Rows are immutable. */
const known = new WeakMap<Row, { readonly problem: string | undefined }>();

export function problemOf(plural: string, columns: readonly Column[], row: Row): string | undefined {
  if (!Object.hasOwn(rules, plural)) return undefined;
  let found = known.get(row);
  if (found === undefined) {
    found = { problem: rules[plural]?.(Object.fromEntries(columns.map(({ name }, i) => [name, cellText(row.cells[i])])), row) };
    known.set(row, found);
  }
  return found.problem;
}
