import { spawn } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { errorTextMax } from './limits.js';

export interface Tar {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Resolves when tar has exited, with the failure if there was one. */
  readonly ended: Promise<Error | undefined>;
  kill(): void;
}

/** SELinux labels and `trusted.*` xattrs are node-specific, so they are not archived. */
const attributes = ['user.*', 'security.capability', 'system.posix_acl_*'];
const commonFlags = ['--file=-', '--numeric-owner', '--xattrs', ...attributes.map((name) => `--xattrs-include=${name}`)];
const filesChangedExitCode = 1;

/**
 * Archives a directory. GNU tar opens each entry relative to its parent's descriptor and with
 * `O_NOFOLLOW`, so a running container cannot redirect it with a symlink.
 * @param mayChange whether files may change or vanish meanwhile
 */
export function packVolume(directory: string, mayChange: boolean): Tar {
  const flags = [
    '--create',
    '--format=posix',
    '--sparse',
    '--one-file-system',
    '--blocking-factor=128',
    '--warning=no-file-ignored', // tar would warn about each socket
    // Make the archive reproducible, so that a backup repository can deduplicate unchanged files.
    '--sort=name',
    '--pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime',
    '.',
  ];
  return runTar(directory, flags, mayChange ? [0, filesChangedExitCode] : [0]);
}

/**
 * Extracts an archive. GNU tar rejects `..`, strips leading slashes, and creates escaping symlinks last. This
 * prevents writes outside the directory only if it is empty and no other process can modify it.
 */
export function unpackVolume(emptyDirectory: string): Tar {
  // --ignore-zeros reads to the end of the input, so that writing the padding cannot fail.
  return runTar(emptyDirectory, ['--extract', '--same-permissions', '--ignore-zeros', '--warning=no-timestamp'], [0]);
}

function runTar(directory: string, flags: readonly string[], successCodes: readonly number[]): Tar {
  const env = { PATH: process.env['PATH'], LC_ALL: 'C' }; // A minimal environment, so that tar does not inherit TAR_OPTIONS.
  const child = spawn('tar', [`--directory=${directory}`, ...commonFlags, ...flags], { env });
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-errorTextMax);
  });
  child.stdin.on('error', () => {}); // Ignore pipe errors, because `ended` reports why tar failed.
  const ended = new Promise<Error | undefined>((resolve) => {
    child.once('error', (error) => resolve(new Error(`${error.message}; install GNU tar on the node`)));
    child.once('close', (code, signal) => {
      const failure = new Error(stderr.trim() || `tar ended with ${signal ?? code}`);
      resolve(code !== null && successCodes.includes(code) ? undefined : failure);
    });
  });
  const kill = () => {
    child.kill('SIGKILL');
    child.stdout.destroy();
  };
  return { stdin: child.stdin, stdout: child.stdout, ended, kill };
}
