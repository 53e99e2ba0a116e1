import { kinds } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';

const allocatable = { cpu: '8', memory: '16Gi', pods: '110', 'ephemeral-storage': '100Gi' };

/** Creates a Ready Node object without a kubelet. */
export async function addNode(client: ApiClient, name: string, labels: object = {}, more: object = {}): Promise<void> {
  const nodes = client.resource(kinds.nodes);
  const metadata = { name, labels: { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux', ...labels } };
  await nodes.create({ apiVersion: 'v1', kind: 'Node', metadata, spec: {} });
  const conditions = [{ type: 'Ready', status: 'True', reason: 'KubeletReady', message: 'kubelet is posting ready status' }];
  const times = { lastHeartbeatTime: new Date().toISOString(), lastTransitionTime: new Date().toISOString() };
  const status = { allocatable, capacity: allocatable, conditions: conditions.map((one) => ({ ...one, ...times })), ...more };
  await nodes.patchStatus(name, { status }, { type: 'merge' });
}
