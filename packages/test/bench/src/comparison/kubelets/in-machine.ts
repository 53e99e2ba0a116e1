import { writeFileSync } from 'node:fs';
import type { OwnMachine } from './own-machine.js';
import { runPodScenarios } from './run-pod-scenarios.js';
import { podScenarios } from './scenarios/index.js';

/**
 * Runs in a sandboxed machine: `in-machine.js MACHINE KUBELET FOLDER SCENARIO…`, with an empty KUBELET for
 * Flotilla's. Writes the observations to `FOLDER.json`.
 */
const [, , machine = '', kubelet = '', folder = '', ...names] = process.argv;
const scenarios = Object.fromEntries(Object.entries(podScenarios).filter(([name]) => names.includes(name)));
const place = { machine: JSON.parse(machine) as OwnMachine, kubelet: kubelet === '' ? undefined : kubelet, folder };
const recording = await runPodScenarios(scenarios, place, (line) => void process.stdout.write(`${line}\n`));
writeFileSync(`${folder}.json`, JSON.stringify(recording));
process.exit(0); // the node's processes exit with the sandboxed machine
