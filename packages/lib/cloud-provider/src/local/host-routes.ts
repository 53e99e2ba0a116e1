import { execFile } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import { promisify } from 'node:util';
import { ipOf, type Subnet, subnetOf, type TrustedList } from '@flotilla/base';
import type { Route, Routes } from '../provider.js';

/**
 * The proxy's routes use protocol 70. A higher metric lets these routes coexist with the proxy's, which
 * take precedence.
 */
const protocol = ['proto', '71'] as const;
const metric = ['metric', '1000'] as const;

async function ipRoute<const Args extends readonly string[]>(...args: TrustedList<Args>): Promise<string> {
  return (await promisify(execFile)('ip', ['-4', '-j', 'route', ...args])).stdout;
}

/**
 * `ip` lists a single host without its prefix length.
 * @throws RangeError
 */
function destinationOf(text: string): Subnet {
  return subnetOf(text.includes('/') ? text : `${text}/32`);
}

/** Routes in this host's kernel, which make it a router to the pods. */
export const hostRoutes: Routes = {
  async list() {
    const rows = JSON.parse((await ipRoute('show', ...protocol)) || '[]') as readonly { dst: string; gateway: string }[]; // iproute2's format
    return rows.map(({ dst, gateway }): Route => ({ destination: dst, via: gateway }));
  },
  async create({ destination, via }) {
    const isOwn = Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === via));
    if (!isOwn) await ipRoute('replace', destinationOf(destination), 'via', ipOf(via), ...protocol, ...metric);
  },
  async delete({ destination, via }) {
    await ipRoute('del', destinationOf(destination), 'via', ipOf(via), ...protocol, ...metric);
  },
};
