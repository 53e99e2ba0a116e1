import type { Finding, ObjectRef } from '@flotilla/why';

export function findingOf(
  reason: string,
  cause: string,
  root: Omit<ObjectRef, 'apiVersion'>,
  rest: Partial<Finding> = {},
): Finding {
  const chain = [{ apiVersion: 'v1', ...root }];
  return {
    id: `${reason} ${root.name}`,
    reason,
    cause,
    evidence: [],
    fix: { text: 'Repair it.' },
    chain,
    affected: chain,
    ...rest,
  };
}

export const failedBackup = findingOf('BackupFailed', 'The scheduled backup on vm1 failed', {
  kind: 'ConfigMap',
  namespace: 'kube-system',
  name: 'flotilla-backup-vm1',
});

export const crashing = (name: string, namespace = 'site') =>
  findingOf('ContainerFails', `Container of pod ${name} exits`, { kind: 'Pod', namespace, name });

export const lostNode = (name: string) => findingOf('NodeUnreachable', `Node ${name} is unreachable`, { kind: 'Node', name });
