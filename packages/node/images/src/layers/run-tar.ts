import { spawn } from 'node:child_process';
import { pipeline } from 'node:stream/promises';
import { requireStdio } from '@flotilla/system';
import { ImageError } from '../image-error.js';
import { stderrCharsMax } from '../limits.js';
import type { FilePrivileges } from './user-namespace.js';

const unreadCodes = new Set(['EPIPE', 'ECONNRESET', 'ERR_STREAM_PREMATURE_CLOSE']);

/**
 * Unpacks a trusted archive with the host's GNU tar, because Node.js cannot create device nodes,
 * FIFOs or extended attributes.
 * @throws ImageError with tar's error message, or the source's error
 */
export async function runTar(
  archive: AsyncIterable<Buffer> | Iterable<Buffer>,
  folder: string,
  rights: FilePrivileges,
  signal?: AbortSignal,
): Promise<void> {
  const args = [
    '--extract',
    '--file=-',
    `--directory=${folder}`,
    '--numeric-owner',
    rights.owners ? '--same-owner' : '--no-same-owner',
    '--preserve-permissions',
    '--xattrs',
    '--xattrs-include=*',
    '--warning=no-unknown-keyword',
    '--warning=no-timestamp',
  ];

  // The umask sets the mode of directories that the archive does not list.
  const child = requireStdio(
    spawn('/bin/sh', ['-c', 'umask 022 && exec tar "$@"', 'tar', ...args], {
      stdio: ['pipe', 'ignore', 'pipe'],
      env: { ...process.env, LC_ALL: 'C', TAR_OPTIONS: '' },
    }),
  );

  let said = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    if (said.length < stderrCharsMax) said += text;
  });
  const ended = new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  const fed = pipeline(archive, child.stdin, signal === undefined ? {} : { signal }).then(
    () => undefined,
    (error: unknown) => {
      child.kill(); // Kill tar, so that it does not treat the truncated input as complete.
      return { error };
    },
  );

  const [failure, exitCode] = await Promise.all([fed, ended]);
  // When tar fails, it stops reading. Report its message instead of the resulting pipe error.
  const isUnread = unreadCodes.has((failure?.error as NodeJS.ErrnoException | undefined)?.code ?? '');
  if (failure !== undefined && !(isUnread && said !== '')) throw failure.error;
  if (exitCode !== 0) throw explain(said.trim(), exitCode);
}

function explain(said: string, exitCode: number | null): ImageError {
  const first = said.split('\n').find((line) => line !== '') ?? `tar exited with ${exitCode}`;
  if (/No space left on device|Disk quota exceeded/.test(said)) return new ImageError('ResourceExhausted', first);
  if (/Cannot change ownership to uid \d+, gid \d+: Invalid argument/.test(said)) {
    return new ImageError(
      'FailedPrecondition',
      `${first}: potentially insufficient UIDs or GIDs available in the user namespace (see /etc/subuid and /etc/subgid)`,
    );
  }
  return new ImageError('DataLoss', first);
}
