import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Node } from '@flotilla/api';
import { parseIp, parseSubnet } from '@flotilla/base';

/** Answers from the internet come back to pods through this network, which lies between all hosts. @throws Error with what `ip` says */
export async function routeToPods({ spec, status }: Node): Promise<void> {
  const host = parseIp(status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '');
  const pods = parseSubnet(spec?.podCIDR ?? '');
  if (pods === undefined || host === undefined) return;
  await promisify(execFile)('ip', ['route', 'replace', pods, 'via', host]);
}
