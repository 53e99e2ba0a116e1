import { access, readdir } from 'node:fs/promises';
import { dirname, join, normalize } from 'node:path';
import { hasCode } from '@flotilla/base';
import { ProgramFailed, runProgram } from '@flotilla/system';

/** Libraries that glibc loads on the first name lookup, so `ldd` does not list them. */
const lookupLibraries = ['libnss_files.so.2', 'libnss_dns.so.2', 'libresolv.so.2'];
/** ldd starts several processes for each program, which is slow on a busy or emulated machine. */
const lddTimeoutMs = 300_000;

/**
 * Lists the shared libraries and the dynamic loader that the programs need, using `ldd`.
 * @returns absolute paths; none for static programs
 */
export async function sharedLibraries(programs: readonly string[]): Promise<string[]> {
  // musl's ldd accepts only one program. glibc's is a slow shell script, so it is run once.
  const hasMusl = (await readdir('/lib')).some((name) => name.startsWith('ld-musl-'));
  const outputs = await Promise.all((hasMusl ? programs.map((program) => [program]) : [programs]).map(ldd));
  const paths = [...outputs.join('\n').matchAll(/(\/\S+) \(0x[0-9a-f]+\)/g)].map(([, path = '']) => normalize(path));
  const libc = paths.find((path) => path.endsWith('/libc.so.6'));
  for (const name of libc === undefined ? [] : lookupLibraries) {
    const path = join(dirname(libc ?? ''), name);
    await access(path).then(
      () => paths.push(path),
      () => {}, // newer glibc versions include them in libc
    );
  }
  return [...new Set(paths)];
}

/**
 * Lists the scripts that a distribution's Node.js, such as Debian's, keeps outside its executable and cannot start without.
 * @param defines the preprocessor definitions that it was built with
 */
export function externalBuiltins(defines: readonly string[]): string[] {
  return defines.flatMap((define) => /^NODE_SHARED_BUILTIN_\w+_PATH=(\/.+)$/.exec(define)?.[1] ?? []);
}

/**
 * Ignores the exit status: ldd fails if one program is static, but still lists the others. A host with only static programs has no ldd.
 * @throws if ldd was killed or could not start, so that no image is stored without its libraries
 */
async function ldd(programs: readonly string[]): Promise<string> {
  try {
    return (await runProgram(['ldd', ...programs], { env: { ...process.env, LC_ALL: 'C' }, timeoutMs: lddTimeoutMs })).stdout;
  } catch (error) {
    if (error instanceof ProgramFailed && error.exitCode !== null) return error.stdout;
    if (hasCode(error, 'ENOENT')) return '';
    throw error;
  }
}
