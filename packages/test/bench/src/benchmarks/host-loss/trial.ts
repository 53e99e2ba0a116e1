import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { resourceTypes } from '@flotilla/api';
import { type ApiClient, loadKubeconfig } from '@flotilla/client';
import {
  interruptionLimitMs,
  interruptionSeconds,
  type Probe,
  type ProbeResult,
  probes,
  readResults,
  recordDelayMs,
  unsteadyProbes,
} from '@flotilla/e2e/harness/pod-client.js';
import { eventually } from '@flotilla/testing';
import { openClient } from '../../servers/clients.js';
import type { Row } from '../harness/rounds.js';
import type { Fault, HostProcess, LosableCluster } from './clusters.js';

/** How long the clients are observed after the tolerated interruption (`interruptionLimitMs`) has passed. */
const observedMs = 6_000;
const recoveryMs = 240_000;
const deletionMs = 60_000;
const requestMs = 10_000;

interface Outcome {
  readonly row: Row;
  readonly violations: readonly string[];
}

/** Injects a fault into one host of a healthy cluster, and measures the disruption for clients on the other hosts. */
export async function runTrial(cluster: LosableCluster, witness: string, fault: Fault, host: string): Promise<Outcome> {
  const processes = await eventually('all processes are healthy', () => healthyProcesses(cluster), recoveryMs, 2_000);
  const own = processes.filter((process) => process.host === host);
  const servers = processes
    .filter((process) => process.component === 'apiserver' && process.host !== host)
    .map(({ address }) => `https://${address}`);
  const client = openClient(await loadKubeconfig(cluster.kubeconfig, { servers }));
  await eventually('the cluster has recovered', () => checkSteady(cluster, client, witness), recoveryMs, 500);
  const namespace = `${fault}-${host}`;
  await client
    .resource(resourceTypes.namespaces)
    .create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace }, spec: {} });

  const faultMs = Date.now();
  const undo = await cluster.inject(
    fault,
    host,
    own.map(({ name }) => name),
  );
  await sleep(Math.max(0, faultMs + interruptionLimitMs - Date.now()));
  // Skip the Namespace deletion while the load balancer is down, because a local cluster's controllers
  // reach the API only through it.
  const canDelete = host !== 'loadbalancer';
  const [deletedMs] = await Promise.all([canDelete ? deleteNamespace(client, namespace) : Number.NaN, sleep(observedMs)]);
  const endMs = Date.now() - recordDelayMs;
  const clients = cluster.nodes.filter((node) => node !== host);
  const results = readResults(witness, clients, faultMs).filter(({ startedMs }) => startedMs < endMs);
  await undo();

  const late = results.filter(({ startedMs }) => startedMs > faultMs + interruptionLimitMs);
  const judged = probes.filter((probe) => probe !== 'service' || !cluster.nodes.includes(host));
  const violations = [
    ...clients.flatMap((node) => judged.flatMap((probe) => describeFailures(late, node, probe))),
    ...(canDelete && Number.isNaN(deletedMs) ? ['the namespace was not deleted'] : []),
  ];
  const led = own.filter(({ role }) => role === 'leader').map(({ component }) => component);
  const subject = [...(led.includes('store') ? ['store'] : []), ...(led.includes('controller-manager') ? ['controllers'] : [])];
  const figures = { ...interruptionSeconds(results, faultMs), 'namespace gone': (deletedMs - faultMs) / 1_000 };
  return { row: { measure: `${fault} ${host}`, subject: subject.join('+'), figures }, violations };
}

function describeFailures(results: readonly ProbeResult[], node: string, probe: Probe): readonly string[] {
  const own = results.filter((result) => result.node === node && result.probe === probe);
  const errors = own.flatMap(({ error }) => error ?? []);
  if (own.length === 0) return [`${probe} from ${node}: no request was recorded`];
  return errors.length === 0 ? [] : [`${probe} from ${node}: ${errors.length} of ${own.length} failed; ${errors.at(-1)}`];
}

async function healthyProcesses(cluster: LosableCluster): Promise<readonly HostProcess[]> {
  const processes = await cluster.processes();
  assert.deepEqual(
    processes.flatMap(({ healthy, host, name }) => (healthy ? [] : `${name} on ${host}`)),
    [],
  );
  return processes;
}

/** Asserts that every endpoint is ready and that every client's latest requests succeeded. */
async function checkSteady({ nodes }: LosableCluster, client: ApiClient, witness: string): Promise<void> {
  const { items } = await client.resource(resourceTypes.endpointSlices).list({ signal: AbortSignal.timeout(requestMs) });
  for (const { metadata, endpoints } of items)
    assert.ok(
      (endpoints ?? []).every(({ conditions }) => conditions?.ready),
      `${metadata.name} has an endpoint that is not ready`,
    );
  assert.equal(items.find(({ metadata }) => metadata.name === 'kubernetes')?.endpoints.length, 3);
  assert.deepEqual(unsteadyProbes(readResults(witness, nodes, Date.now() - 5_000), nodes, 3), []);
}

/**
 * Deletes a Namespace and waits until it is gone.
 * @returns that time in epoch milliseconds, or NaN on an error or timeout
 */
async function deleteNamespace(client: ApiClient, name: string): Promise<number> {
  const namespaces = client.resource(resourceTypes.namespaces);
  const isGone = () => assert.rejects(namespaces.get(name, { signal: AbortSignal.timeout(requestMs) }), /not found/);
  try {
    await namespaces.delete(name, { signal: AbortSignal.timeout(requestMs) });
    await eventually('the namespace is gone', isGone, deletionMs, 200);
    return Date.now();
  } catch {
    return Number.NaN;
  }
}
