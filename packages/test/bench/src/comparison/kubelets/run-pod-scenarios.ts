import { kinds } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { eventually } from '@flotilla/testing';
import type { Recording } from '../run-scenarios.js';
import { type ClusterOptions, withOneNodeCluster } from './one-node-cluster.js';
import { PodScenario, type PodScenarioScript } from './pod-scenario.js';

const atOnce = 4;

/** Runs the scenarios on a cluster with one node. */
export function runPodScenarios(
  scenarios: Readonly<Record<string, PodScenarioScript>>,
  options: ClusterOptions,
  print: (line: string) => void,
): Promise<Recording> {
  return withOneNodeCluster(options, async (cluster, place) => {
    const { client } = cluster;
    const recording: Record<string, PodScenario['seen']> = {};
    const tell = async ([name, script]: readonly [string, PodScenarioScript]) => {
      await client.resource(kinds.namespaces).create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name }, spec: {} });
      await eventually(`namespace ${name} can be used`, async () => {
        await client.resource(kinds.serviceAccounts).get('default', { namespace: name });
        await client.resource(kinds.configMaps).get('kube-root-ca.crt', { namespace: name });
      });
      const scenario = new PodScenario(cluster, name, place);
      recording[name] = scenario.seen;
      await script(scenario).catch((error: unknown) => {
        print(`${name}: ${errorMessage(error)}`);
        scenario.seen['failed'] = [];
      });
      await scenario.leave();
      print(`  ${name}`);
    };
    await tell(['images-are-pulled', pullAll]);
    delete recording['images-are-pulled'];
    const left = Object.entries(scenarios);
    const tellNext = async () => {
      for (let next = left.shift(); next !== undefined; next = left.shift()) await tell(next);
    };
    await Promise.all(Array.from({ length: atOnce }, tellNext));
    // The cast is safe, because only the registry's address inside strings is replaced.
    return JSON.parse(JSON.stringify(recording).replaceAll(place.registry, 'registry')) as Recording;
  });
}

/** Pre-pulls the images; otherwise a random scenario's pod would pull each one. */
async function pullAll(scenario: PodScenario): Promise<void> {
  for (const name of ['busybox', 'user', 'named', 'greets']) {
    const containers = [scenario.sh('exit 0', { image: `${scenario.registry}/${name}:1` })];
    await scenario.pod(name, { restartPolicy: 'Never', containers });
  }
  await scenario.ended();
}
