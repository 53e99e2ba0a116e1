/** The keys of `x-flotilla` that give a service the hooks of a backup. */

import { backupAnnotations } from '@flotilla/api';
import { parseGoDuration } from '@flotilla/base';
import { recordAt } from '@flotilla/records';
import type { Context, Member } from './member.ts';
import type { Mounts } from './pod-volumes.ts';
import type { Variables } from './variables.ts';

/**
 * A mistake is refused here, because it would otherwise show only as a backup that lacks the service's data.
 * @returns the pod's annotations
 */
export function backupHooksOf(
  { report }: Context,
  { name, path, service, isJob }: Member,
  mounts: Mounts,
  variables: Variables,
): Record<string, string> {
  const extension = recordAt(service['x-flotilla']);
  const { pre_backup: pre, post_backup: post, backup_pause: pause, backup_timeout: timeout } = extension;
  if ([pre, post, pause, timeout].every((value) => value === undefined)) return {};
  if (isJob || mounts.claims.length + mounts.unwrittenClaims.length === 0) {
    report.ignore(name, 'the backup hooks', 'a backup runs them only in a service that keeps running and has a volume');
    return {};
  }

  const refuse = (key: string, text: string) => report.refuse([...path, 'x-flotilla', key], text);
  const commandOf = (key: string) => {
    const value = extension[key];
    if (value === undefined) return undefined;
    if (value === null || String(value).trim() === '') return refuse(key, 'is empty; give it a command, or remove it');
    const words = Array.isArray(value) ? value.map(String) : ['/bin/sh', '-c', String(value)];
    return JSON.stringify(variables.annotatedCommand(`FLOTILLA_${key.toUpperCase()}`, words));
  };

  if (pause !== undefined && !['true', 'false'].includes(String(pause))) refuse('backup_pause', 'must be true or false');
  if (String(pause) === 'false' && pre === undefined)
    refuse('backup_pause', 'needs a pre_backup that replaces the pause; add one');
  if (timeout !== undefined && !isPositiveDuration(String(timeout))) refuse('backup_timeout', 'must be a duration such as 10m');

  const annotations = [
    [backupAnnotations.preHook, commandOf('pre_backup')],
    [backupAnnotations.postHook, commandOf('post_backup')],
    // Always stated, because the upgrade of a cluster asks about a hook without it.
    [backupAnnotations.hookPause, pause ?? true],
    [backupAnnotations.hookTimeout, timeout],
  ];
  return Object.fromEntries(annotations.flatMap(([key, value]) => (value === undefined ? [] : [[key, String(value)]])));
}

function isPositiveDuration(text: string): boolean {
  try {
    return parseGoDuration(text) > 0;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}
