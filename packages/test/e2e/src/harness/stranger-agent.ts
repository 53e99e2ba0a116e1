// Usage: stranger-agent.js SOURCE_IP TARGET_IP PORT/PROTOCOL...
// Prints, as JSON, what each port gives a client without credentials that sends a DNS query or requests /metrics.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { get as getHttp } from 'node:http';
import { get as getHttps } from 'node:https';
import { connect } from 'node:net';

const [localAddress = '', host = '', ...ports] = process.argv.slice(2);
const silenceMs = 2_000;
const hangMs = 20_000;
/** A header with the ID "id", and a question for an A record. */
const query = Buffer.from('id\x01\0\0\x01\0\0\0\0\0\0\x0akubernetes\x07default\x03svc\x07cluster\x05local\0\0\x01\0\x01');

async function overUdp(port: number): Promise<string | undefined> {
  const socket = createSocket('udp4').bind(0, localAddress);
  socket.send(query, port, host);
  const reply = await once(socket, 'message', { signal: AbortSignal.timeout(silenceMs) }).catch(() => undefined);
  socket.close();
  return reply && 'a reply';
}

function dnsOverTcp(port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, localAddress, signal: AbortSignal.timeout(silenceMs) });
    socket.on('data', (bytes: Buffer) => resolve(bytes.toString('latin1', 2, 4) === 'id' ? 'a reply' : undefined));
    socket.on('error', () => resolve(undefined)).on('close', () => resolve(undefined));
    socket.end(Buffer.concat([Buffer.of(0, query.length), query]));
  });
}

function overHttp(scheme: 'http' | 'https', port: number): Promise<string | undefined> {
  const get = scheme === 'http' ? getHttp : getHttps;
  const options = { host, port, localAddress, path: '/metrics', rejectUnauthorized: false, signal: AbortSignal.timeout(hangMs) };
  return new Promise((resolve) => {
    get(options, (response) => resolve(`${scheme} ${response.resume().statusCode}`)).on('error', () => resolve(undefined));
  });
}

async function visit(name: string): Promise<string | undefined> {
  const port = Number.parseInt(name, 10);
  if (name.endsWith('/udp')) return overUdp(port);
  return (await dnsOverTcp(port)) ?? (await overHttp('https', port)) ?? overHttp('http', port);
}

const results = await Promise.all(ports.map(async (name) => [name, (await visit(name)) ?? 'nothing']));
console.log(JSON.stringify(Object.fromEntries(results)));
