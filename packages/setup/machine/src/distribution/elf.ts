import { execFileSync } from 'node:child_process';
import { closeSync, openSync, readdirSync, readSync } from 'node:fs';
import { join, relative } from 'node:path';
import { ConfigError } from '@flotilla/process';

/** The newest symbol versions that a release may need: those of glibc 2.28 and GCC 8, as the official Node.js does. */
const newestSymbols: Readonly<Record<string, string>> = { GLIBC: '2.28', GLIBCXX: '3.4.25', CXXABI: '1.3.11' };
const compareNumbers = new Intl.Collator('en', { numeric: true }).compare;

/** The header, the dynamic section and the symbol versions of a binary, as readelf prints them. */
export function readElf(path: string): string {
  const env = { ...process.env, LC_ALL: 'C' };
  const flags = ['--file-header', '--dynamic', '--version-info', '--wide'];
  try {
    return execFileSync('readelf', [...flags, path], { encoding: 'utf8', env, stdio: 'pipe', maxBuffer: 64 * 1_024 * 1_024 });
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code === 'ENOENT' ? new ConfigError('readelf is missing; install binutils') : error;
  }
}

/** The highest symbol version of each library that a binary needs and the oldest supported host lacks, such as `GLIBC_2.34`. */
export function tooNewSymbols(path: string): readonly string[] {
  const needs = readElf(path).split('Version needs section')[1] ?? '';
  return Object.entries(newestSymbols).flatMap(([library, newest]) => {
    const versions = [...needs.matchAll(new RegExp(`Name: ${library}_([\\d.]+)`, 'g'))].map(([, version = '']) => version);
    const highest = versions.sort(compareNumbers).at(-1) ?? newest;
    return compareNumbers(highest, newest) > 0 ? [`${library}_${highest}`] : [];
  });
}

/** @throws ConfigError if a binary below the directory would not load on the oldest supported host */
export function checkBinaries(directory: string): void {
  const problems = binariesIn(directory).flatMap((path) => {
    const symbols = tooNewSymbols(path);
    return symbols.length === 0 ? [] : [`${relative(directory, path)} needs ${symbols.join(' and ')}`];
  });
  if (problems.length > 0)
    throw new ConfigError(`${problems.join(', ')}, but hosts may have glibc 2.28; use a build for older systems`);
}

function binariesIn(directory: string): readonly string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return binariesIn(path);
    return isElf(path) ? [path] : [];
  });
}

function isElf(path: string): boolean {
  const magic = Buffer.alloc(4);
  const fd = openSync(path, 'r');
  try {
    readSync(fd, magic);
  } finally {
    closeSync(fd);
  }
  return magic.toString('latin1') === '\x7fELF';
}
