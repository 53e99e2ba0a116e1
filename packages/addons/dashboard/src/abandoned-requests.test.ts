import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { silentLogger } from '@flotilla/base';
import { ApiClient } from '@flotilla/client';
import { testClock, testRandom } from '@flotilla/client/testing';
import { eventually } from '@flotilla/testing';
import fastify from 'fastify';
import { jsonRoutes, type RouteDeps } from './routes.ts';

for (const path of [
  '/findings',
  '/findings/core/v1/pods/default/web',
  '/history/changes?at=1',
  '/application-list',
  '/application-report?namespace=default&name=shop',
])
  test(`${path} aborts its API requests when the caller leaves`, async (t) => {
    let held = 0;
    const api = createServer((request, response) => {
      if (request.url === '/api') return void response.end('{}');
      held++;
      response.on('close', () => held--);
    });
    await once(api.listen(0, '127.0.0.1'), 'listening');
    const connection = { servers: [`http://127.0.0.1:${(api.address() as AddressInfo).port}`] };
    const client = new ApiClient({ connection, clock: testClock, random: testRandom, log: silentLogger });
    const app = fastify({ forceCloseConnections: true });
    t.after(async () => {
      api.close().closeAllConnections();
      await Promise.all([app.close(), client.close()]);
    });
    jsonRoutes(app, { client, clients: { of: () => client } } as unknown as RouteDeps);

    const caller = new AbortController();
    const url = await app.listen({ host: '127.0.0.1', port: 0 });
    const response = fetch(url + path, { headers: { authorization: 'Bearer mine' }, signal: caller.signal });
    await eventually('the API is asked', () => held > 0);
    caller.abort();
    await assert.rejects(response, { name: 'AbortError' });
    await eventually('the requests end', () => held === 0);
  });
