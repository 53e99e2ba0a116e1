import { X509Certificate } from 'node:crypto';
import { fstatSync } from 'node:fs';
import { isInCidr, joinHostPort } from '@flotilla/base';
import type { ConnectionConfig } from '@flotilla/client';

interface Listener {
  readonly bindAddress: string;
  readonly tlsCertFile?: string;
}

/** Whether Flotilla's supervisor or systemd runs the dashboard. Its output is then a log, which others may read. */
export function isSupervised({ cert }: ConnectionConfig, supervisorSocket: string | undefined): boolean {
  const isComponent = cert !== undefined && /^CN=system:flotilla-dashboard$/m.test(new X509Certificate(cert).subject);
  const { dev, ino } = fstatSync(1, { bigint: true });
  // stdout is the journal only if its device and inode match; see systemd.exec(5)
  const logsToJournal = process.env['JOURNAL_STREAM'] === `${dev}:${ino}`;
  return isComponent || supervisorSocket !== undefined || logsToJournal;
}

/** @returns where a browser reaches the dashboard, or undefined if its session would cross a network in plain text */
export function privateOrigin({ bindAddress, tlsCertFile }: Listener, port: number): string | undefined {
  const isLoopback = ['localhost', '::1'].includes(bindAddress) || isInCidr(bindAddress, '127.0.0.0/8');
  if (tlsCertFile === undefined) return isLoopback ? `http://${joinHostPort(bindAddress, port)}` : undefined;
  return `https://${joinHostPort(['0.0.0.0', '::'].includes(bindAddress) ? 'localhost' : bindAddress, port)}`;
}
