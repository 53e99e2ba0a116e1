import { spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@flotilla/testing';
import { request } from 'undici';

export interface TestRegistry {
  /** The registry's base URL, such as `http://127.0.0.1:40123`. */
  readonly url: string;
  /** The registry host in image references, such as `127.0.0.1:40123`. */
  readonly host: string;
  /** Stops the registry and deletes its images. */
  stop(): Promise<void>;
}

const startMsMax = 20_000;

/**
 * Starts Debian's `docker-registry` with a temporary directory.
 * @throws with its error output if it is not installed or does not respond in time
 */
export async function startRegistry(address = '127.0.0.1'): Promise<TestRegistry> {
  const dir = await mkdtemp(join(tmpdir(), 'flotilla-registry-'));
  const port = await freePort();
  const host = `${address}:${port}`;
  const config = {
    version: '0.1',
    log: { level: 'error', accesslog: { disabled: true } },
    storage: { filesystem: { rootdirectory: join(dir, 'data') }, delete: { enabled: true } },
    http: { addr: host, secret: 'for-tests' },
  };
  await writeFile(join(dir, 'config.yml'), JSON.stringify(config)); // JSON is valid YAML, so no YAML serializer is needed.

  const server = spawn('docker-registry', ['serve', join(dir, 'config.yml')], { stdio: ['ignore', 'ignore', 'pipe'] });
  let said = '';
  server.stderr.setEncoding('utf8').on('data', (text: string) => {
    said += text;
  });
  const ended = new Promise<void>((resolve) => {
    server.once('error', (error) => {
      said += error.message;
      resolve();
    });
    server.once('close', () => resolve());
  });

  const stop = async () => {
    server.kill('SIGKILL');
    await ended;
    await rm(dir, { recursive: true, force: true });
  };

  const url = `http://${host}`;
  const deadlineMs = performance.now() + startMsMax;
  while (!(await answers(url))) {
    if (server.exitCode === null && server.pid !== undefined && performance.now() < deadlineMs) continue;
    await stop();
    throw new Error(`docker-registry does not answer: ${said}`);
  }
  return { url, host, stop };
}

async function answers(url: string): Promise<boolean> {
  try {
    const { statusCode, body } = await request(`${url}/v2/`);
    await body.dump();
    return statusCode === 200;
  } catch {
    await new Promise((resolve) => setTimeout(resolve, 20));
    return false;
  }
}
