import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

for (const format of ['json', 'pretty'])
  test(`a daemon keeps running when its ${format} log file cannot grow`, (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'flotilla-logging-'));
    t.after(() => rmSync(directory, { recursive: true }));
    const script = `
    const { createLogger } = await import(${JSON.stringify(new URL('./logging.js', import.meta.url).href)});
    const log = await createLogger({ name: 'daemon', level: 'info', format: '${format}' });
    for (let i = 0; i < 100; i++) log.info({ i }, 'a record');`;
    const command = ['-c', 'ulimit -f 1; exec "$@" >log', 'sh', process.execPath, '--input-type=module', '-e', script];
    const { status, stderr } = spawnSync('sh', command, { cwd: directory, encoding: 'utf8', timeout: 60_000 });
    assert.equal(status, 0, stderr);
    assert.match(
      readFileSync(join(directory, 'log'), 'utf8'),
      format === 'json' ? /^\{.*"i":0,"msg":"a record"\}\n/ : /INFO: a record\n/,
    );
  });
