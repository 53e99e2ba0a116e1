import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { TestCluster } from '@flotilla/e2e/harness/cluster.js';
import { whyNoContainerd } from '@flotilla/kubelet/testing';
import { runInOwnMachine } from '../../comparison/kubelets/own-machine.js';
import { Report, type Row } from '../measuring/report.js';
import { measureNode } from './measure-node.js';

type Size = 'full' | 'quick';

/**
 * Pod start latency and memory per container, on one node.
 * @param args `--kubelet PATH` also measures that stock kubelet on containerd, under the same control plane; `--quick`; `--json`
 */
export async function benchNode(args: readonly string[]): Promise<void> {
  const options = { kubelet: { type: 'string' }, quick: { type: 'boolean' }, json: { type: 'boolean' } } as const;
  const { kubelet, quick, json = false } = parseArgs({ args: [...args], options }).values;
  const size = quick ? 'quick' : 'full';
  const report = new Report(json);
  for (const row of await (kubelet === undefined ? alone(size) : besideStock(resolve(kubelet), size))) report.add(row);
  report.end();
}

async function alone(size: Size): Promise<readonly Row[]> {
  const cluster = await TestCluster.start({ hosts: 'namespaces', controlPlanes: 1, nodes: 1, bare: true });
  try {
    return await measureNode(await cluster.client(), 'builtin', 'flotilla/pause', size);
  } finally {
    await cluster.wipe();
  }
}

async function besideStock(stock: string, size: Size): Promise<readonly Row[]> {
  const problem = whyNoContainerd();
  if (problem !== undefined) throw new Error(`--kubelet ${problem}`);
  const dir = mkdtempSync(join(tmpdir(), 'flotilla-bench-'));
  const rows: Row[] = [];
  for (const [name, kubelet] of Object.entries({ builtin: '', stock })) {
    const code = await runInOwnMachine(fileURLToPath(new URL('in-machine.js', import.meta.url)), [
      kubelet,
      join(dir, name),
      size,
    ]);
    if (code !== 0) throw new Error(`measuring the ${name} node failed; see the logs in ${dir}`);
    rows.push(...JSON.parse(readFileSync(join(dir, `${name}.json`), 'utf8')));
  }
  rmSync(dir, { recursive: true });
  return rows;
}
