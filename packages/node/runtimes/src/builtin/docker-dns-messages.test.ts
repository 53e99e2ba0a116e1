import assert from 'node:assert/strict';
import { test } from 'node:test';
import { resolveAsDocker } from './docker-dns-messages.ts';

const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex');
const [bare, full] = ['02 6462 00', '02 6462 04 73686f70 00']; // db and db.shop
const queryFor = (name: string, type = '0001') => hex(`abcd 0100 0001 0000 0000 0000 ${name} ${type} 0001`);
const emptyResponse = (rcode: number, name: string) => hex(`abcd 818${rcode} 0001 0000 0000 0000 ${name} 0001 0001`);

async function resolve(query: Buffer, ...responses: Buffer[]) {
  const asked: Buffer[] = [];
  const response = await resolveAsDocker(query, 'shop', async (one) => responses[asked.push(one) - 1] ?? assert.fail());
  return { asked, response };
}

test("a name of the pod's namespace has its addresses under the bare name, also behind a CNAME", async () => {
  const alias = 'c00c 0005 0001 0000001e 0004 01 78 c00f';
  const address = '0001 0001 0000001e 0004 0a600007';
  assert.deepEqual(
    await resolve(queryFor(bare), hex(`abcd 8580 0001 0002 0000 0000 ${full} 0001 0001 ${alias} c025 ${address}`)),
    {
      asked: [queryFor(full)],
      response: hex(`abcd 8580 0001 0001 0000 0000 ${bare} 0001 0001 c00c ${address}`),
    },
  );
});

test('only a name that the namespace does not have is passed on', async () => {
  const outside = emptyResponse(0, bare);
  assert.deepEqual(await resolve(queryFor(bare), emptyResponse(3, full), outside), {
    asked: [queryFor(full), queryFor(bare)],
    response: outside,
  });
  for (const rcode of [0, 2])
    assert.deepEqual((await resolve(queryFor(bare), emptyResponse(rcode, full))).response, emptyResponse(rcode, bare));
});

test('a query for another type, or for a name that leaves no room for the domain, is passed on unchanged', async () => {
  const long = `${`3e ${'61'.repeat(62)}`.repeat(4)} 00`;
  for (const query of [queryFor(bare, '000f'), queryFor(long)]) assert.deepEqual((await resolve(query, query)).asked, [query]);
});

test('a query that breaks off is rejected', async () => {
  const query = queryFor(bare);
  for (let length = 0; length < query.length - 2; length++) await assert.rejects(resolve(query.subarray(0, length)), RangeError);
});
