import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { linkSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { program, requires } from '@flotilla/testing';
import { checkTally, overwriteScript, tallyArchive, tallyListing, unpackScript } from './tally-archive.ts';

function directoryOf(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-tally-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

function block(content: string): Buffer {
  return Buffer.from(content.padEnd(Math.ceil(content.length / 512) * 512, '\0'));
}

function header(name: string, type: string, size: number): Buffer {
  const bytes = block(name);
  bytes.write(`0000644\x000000000\x000000000\x00${size.toString(8).padStart(11, '0')}\x0000000000000\x00        ${type}`, 100);
  bytes.write('ustar\x0000', 257);
  const sum = bytes.reduce((total, byte) => total + byte, 0);
  bytes.write(`${sum.toString(8).padStart(6, '0')}\0`, 148);
  return bytes;
}

/** The headers that Docker writes for a file of 8 GiB: only a PAX record has the size. */
function paxHeaders(name: string, size: number): Buffer {
  const record = ` size=${size}\n`;
  const text = `${record.length + 2}${record}`;
  return Buffer.concat([header('pax', 'x', text.length), block(text), header(name, '0', 0)]);
}

const end = Buffer.alloc(1_024);

async function tallied(archive: Buffer, chunkBytes = 700) {
  const chunks = Array.from({ length: Math.ceil(archive.length / chunkBytes) }, (_, index) =>
    archive.subarray(index * chunkBytes, (index + 1) * chunkBytes),
  );
  const tally = { files: 0, bytes: 0 };
  return { tally, output: await buffer(tallyArchive(Readable.from(chunks), tally)) };
}

/** Runs the pod's script. */
async function unpack(target: string, input: Buffer, script = unpackScript) {
  const command = script.replace('; sync -f "$1"', ''); // It would flush the disk of this machine.
  return tallyListing(Readable.from([execFileSync('sh', ['-ec', command, target, 'data'], { input })]));
}

test(
  'a file whose size is only in a PAX record arrives whole, and one that is missing is noticed',
  requires(program('tar')),
  async (t) => {
    const zeros = '\0'.repeat(20_000);
    const archive = Buffer.concat([
      paxHeaders('data/b', zeros.length),
      block(zeros),
      header('data/c', '0', 4),
      block('last'),
      end,
    ]);
    const { tally, output } = await tallied(archive);

    const target = directoryOf(t);
    assert.deepEqual([await unpack(target, output), readFileSync(join(target, 'data/b'), 'utf8')], [tally, zeros]);
    assert.throws(
      () => checkTally(tally, { files: 1, bytes: 0 }),
      /sent 2 files with 20004 bytes, but the claim has 1 file with 0/,
    );
  },
);

test(
  "edits replace their files, and leave the claim's other files and its directories alone",
  requires(program('tar')),
  async (t) => {
    const [source, target] = [directoryOf(t), directoryOf(t)];
    for (const [root, mode, names] of [
      [source, 0o755, 'a'],
      [target, 0o700, 'ab'],
    ] as const) {
      mkdirSync(join(root, 'data'), mode);
      for (const name of names) writeFileSync(join(root, 'data', name), root);
    }
    await unpack(target, execFileSync('tar', ['-c', '-C', source, 'data']), overwriteScript);
    const contents = ['a', 'b'].map((name) => readFileSync(join(target, 'data', name), 'utf8'));
    assert.deepEqual([contents, statSync(join(target, 'data')).mode & 0o777], [[source, target], 0o700]);
  },
);

test('both ends count links, empty files and odd names alike', requires(program('tar')), async (t) => {
  const source = directoryOf(t);
  const data = join(source, 'data');
  mkdirSync(join(data, 'directory'), { recursive: true });
  for (const [name, text] of Object.entries({ rows: 'abc', empty: '', [`é\n${'x'.repeat(150)}`]: 'de' }))
    writeFileSync(join(data, name), text);
  linkSync(join(data, 'rows'), join(data, 'same'));
  symlinkSync('rows', join(data, 'link'));

  const archive = execFileSync('tar', ['-c', '--format=pax', '-C', source, 'data']);
  for (const chunkBytes of [1, 512, archive.length]) {
    const { tally, output } = await tallied(archive, chunkBytes);
    for (const counted of [tally, await unpack(directoryOf(t), output)]) assert.deepEqual(counted, { files: 5, bytes: 5 });
  }
});

test('a size beyond the octal field is counted exactly, and an archive that is cut short fails', async () => {
  const tally = { files: 0, bytes: 0 };
  const cut = Readable.from([paxHeaders('data/b', 2 ** 33 + 1), end]);
  await assert.rejects(buffer(tallyArchive(cut, tally)), /ends too early/);
  assert.deepEqual(tally, { files: 1, bytes: 2 ** 33 + 1 });
  await assert.rejects(tallied(Buffer.concat([header('data/c', '0', 4), block('last')])), /ends too early/);
});
