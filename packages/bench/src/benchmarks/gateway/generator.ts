import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@flotilla/base';
import { Http1Connection } from '../apiserver/http1-connection.js';
import { loadResult } from '../measuring/load-result.js';
import { Latencies } from '../measuring/statistics.js';
import { takeStock } from '../measuring/stock.js';

/** Closed loops over HTTPS, one a connection. */
export interface GatewayLoad {
  readonly host: string;
  readonly port: number;
  readonly ca: string;
  readonly path: string;
  readonly connections: number;
  readonly durationMs: number;
  readonly pids: readonly number[];
}

const warmUpMs = 1_000;

const spec = JSON.parse(defined(process.argv[2], 'a specification is given')) as GatewayLoad; // ours
const latencies = new Latencies();
let [isMeasuring, isDone, failures] = [false, false, 0];
const open = () => Http1Connection.open({ host: spec.host, port: spec.port, tls: { ca: spec.ca } });
const connections = await Promise.all(Array.from({ length: spec.connections }, open));
const loops = connections.map(async (connection) => {
  while (!isDone) {
    const beganMs = performance.now();
    const { status } = await connection.request({ method: 'GET', path: spec.path, discard: true });
    if (status !== 200) failures++;
    else if (isMeasuring) latencies.add(performance.now() - beganMs);
  }
});
await sleep(warmUpMs);
const before = takeStock(spec.pids);
isMeasuring = true;
await sleep(spec.durationMs);
isMeasuring = false;
const after = takeStock(spec.pids);
isDone = true;
await Promise.all(loops);
for (const connection of connections) connection.close();
console.log(JSON.stringify(loadResult(latencies, failures, before, after)));
