import { RuntimeError } from '../runtime.js';

/** What containerd leaves to a container's root user. */
const defaults = [
  'chown',
  'dac_override',
  'fowner',
  'fsetid',
  'kill',
  'setgid',
  'setuid',
  'setpcap',
  'net_bind_service',
  'net_raw',
  'sys_chroot',
  'mknod',
  'audit_write',
  'setfcap',
] as const;

/**
 * The bounding set in setpriv(1)'s words; `add` and `drop` are Kubernetes' lists, where an `ALL` counts before single names.
 * @throws RuntimeError for a name that no capability can have
 */
export function boundingSet(add: readonly string[], drop: readonly string[]): string {
  const [added, dropped] = [add.map(toName), drop.map(toName)];
  const base = dropped.includes('all') ? [] : defaults;
  if (added.includes('all')) return ['+all', ...dropped.filter((name) => name !== 'all').map((name) => `-${name}`)].join(',');
  const kept = new Set([...base.filter((name) => !dropped.includes(name)), ...added]);
  return ['-all', ...[...kept].map((name) => `+${name}`)].join(',');
}

/** @param bounding as `boundingSet` says it @param name in setpriv(1)'s words */
export function includesCapability(bounding: string, name: string): boolean {
  const words = bounding.split(',');
  return words.includes(`+${name}`) || (words.includes('+all') && !words.includes(`-${name}`));
}

function toName(capability: string): string {
  const name = capability.toLowerCase().replace(/^cap_/, '');
  if (!/^[a-z_]+$/.test(name)) throw new RuntimeError(`unknown capability "${capability}"`);
  return name;
}
