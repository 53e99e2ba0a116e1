import { setMaxListeners } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runHollowNode } from '@flotilla/kubelet/testing';
import { CertificateAuthority } from '@flotilla/pki';
import { TestAuthority } from '@flotilla/process/testing';

/** The settings of the process that runs the hollow (simulated) nodes, passed as a JSON argument. */
export interface HollowNodesSpec {
  /** The cluster's CA. It signs a certificate for each node, so that authorization and flow control treat it as one. */
  readonly ca: { readonly certFile: string; readonly keyFile: string };
  /** The API server's own URL, bypassing the load balancer. */
  readonly server: string;
  /** The number in the name of the first node; 0 by default. */
  readonly first?: number;
  readonly count: number;
  readonly dropsEvents?: boolean;
}

const address = '127.0.0.1';
/**
 * Nodes that register concurrently. Each opens about ten connections, and more would time out on a
 * busy machine.
 */
const joiningMax = 10;

/** This program runs many hollow kubelets in one process until it is stopped. */
const spec = JSON.parse(process.argv[2] ?? '') as HollowNodesSpec;
const folder = mkdtempSync(join(tmpdir(), 'flotilla-hollow-'));
process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
const authority = new TestAuthority();
const { certFile: cert, keyFile: key } = authority.issue({ commonName: 'hollow', hosts: [address] });
const ca = readFileSync(spec.ca.certFile, 'utf8');
const clusterCa = await CertificateAuthority.load({ cert: ca, key: readFileSync(spec.ca.keyFile, 'utf8') });
// Exit immediately, instead of closing hundreds of connections one by one.
process.once('SIGTERM', () => process.exit(0));
const nodes: Promise<void>[] = [];
const joining = new Set<Promise<void>>();
for (let i = 0; i < spec.count; i++) {
  const name = `hollow-${(spec.first ?? 0) + i}`;
  const credentials = await clusterCa.issue(
    { commonName: `system:node:${name}`, organizations: ['system:nodes'], usages: ['client'], validDays: 1 },
    Date.now(),
  );
  const connection = { servers: [spec.server], ca, ...credentials };
  const settings = { name, connection, address, tls: { cert, key }, folder, dropsEvents: spec.dropsEvents };
  // Each node has its own signal, because adding or removing a listener scans all listeners of that signal.
  const { signal } = new AbortController();
  setMaxListeners(0, signal);
  const joined = new Promise<void>((onStarted) => {
    nodes.push(runHollowNode({ ...settings, onStarted }, signal));
  }).finally(() => joining.delete(joined));
  joining.add(joined);
  if (joining.size >= joiningMax) await Promise.race(joining);
}
await Promise.race(nodes); // one failing node stops them all
process.exit(0);
