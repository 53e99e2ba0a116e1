import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { EventEmitter, once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer, get as httpGet, type IncomingMessage } from 'node:http';
import { get as httpsGet } from 'node:https';
import { text } from 'node:stream/consumers';
import { createSecureContext } from 'node:tls';

/**
 * The program of the client pods; see `pod-client.ts`. It arrives by ConfigMap, so it imports only
 * from Node.js. No request is retried, and all but `dns-flow` use a new socket.
 */
const { NODE_NAME, NAMESPACE, KUBERNETES_SERVICE_HOST } = process.env;
const timeoutMs = 2_000;
const account = '/var/run/secrets/kubernetes.io/serviceaccount';
const secureContext = createSecureContext({ ca: readFileSync(`${account}/ca.crt`) });
const queriedName = 'kubernetes.default.svc.cluster.local';

function resolve(name: string): Promise<string[]> {
  return new Resolver({ timeout: timeoutMs, tries: 1 }).resolve4(name);
}

const addresses = new Map<string, string>();

/** Resolves a Service only once, so that a DNS failure is not counted again as another probe's. */
async function addressOf(service: string): Promise<string> {
  const address = addresses.get(service) ?? (await resolve(`${service}.svc.cluster.local`))[0] ?? '';
  addresses.set(service, address);
  return address;
}

const flowResponses = new EventEmitter();
const flow = createSocket('udp4', (message) => flowResponses.emit(String(message.readUInt16BE(0)), message));

/** Queries from one source port, as some resolvers do: conntrack pins that flow to one endpoint. */
async function queryOnFlow(): Promise<void> {
  const id = randomInt(0x1_0000);
  const header = Buffer.from([id >> 8, id & 0xff, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]);
  const labels = queriedName.split('.').map((label) => Buffer.from([label.length, ...Buffer.from(label)]));
  const typeAClassIn = Buffer.from([0, 0, 1, 0, 1]);
  flow.send(Buffer.concat([header, ...labels, typeAClassIn]), 53, new Resolver().getServers()[0], () => {});
  const [response] = (await once(flowResponses, String(id), { signal: AbortSignal.timeout(timeoutMs) })) as [Buffer];
  if (response.readUInt16BE(6) === 0) throw new Error('no records');
}

async function fetchText(get: typeof httpsGet, options: object): Promise<string> {
  const request = get({ ...options, agent: false, signal: AbortSignal.timeout(timeoutMs) });
  request.on('error', () => {}); // prevent an uncaught error; the awaits below report the failure
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}: ${body}`);
  return body;
}

function callApi(path: string): Promise<string> {
  const headers = { authorization: `Bearer ${readFileSync(`${account}/token`, 'utf8')}` };
  return fetchText(httpsGet, { host: KUBERNETES_SERVICE_HOST, path, headers, secureContext });
}

async function top(): Promise<void> {
  const { items } = JSON.parse(await callApi('/apis/metrics.k8s.io/v1beta1/nodes')) as { items: readonly object[] };
  if (items.length === 0) throw new Error('no node has metrics');
}

/**
 * Sends a request periodically and logs each result. Failures before the first success are omitted, because
 * the pod's own Service may not be set up yet.
 */
function repeat(probe: string, periodMs: number, request: () => Promise<unknown>): void {
  let hasSucceeded = false;
  setInterval(async () => {
    const startedMs = Date.now();
    const error = await request().then(() => undefined, String);
    hasSucceeded ||= error === undefined;
    if (hasSucceeded) appendFileSync(`/witness/client-${NODE_NAME}`, `${JSON.stringify({ probe, startedMs, error })}\n`);
  }, periodMs);
}

createServer((_, response) => response.end(NODE_NAME)).listen(8_080);
process.once('SIGTERM', () => process.exit());
repeat('dns', 250, () => resolve(queriedName));
repeat('dns-flow', 500, queryOnFlow);
repeat('service', 500, async () => fetchText(httpGet, { host: await addressOf(`clients.${NAMESPACE}`) }));
repeat('ingress', 250, async () =>
  fetchText(httpGet, { host: await addressOf('gateway.kube-system'), headers: { host: `${NODE_NAME}.client.test` } }),
);
repeat('api', 500, () => callApi('/api/v1/namespaces/default'));
repeat('top', 1_000, top);
