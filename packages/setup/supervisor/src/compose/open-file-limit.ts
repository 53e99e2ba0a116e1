import { runProgramSync } from '@flotilla/system';

/**
 * The LimitNOFILE of a machine's service. Some container engines pass on a limit of a billion, which crashes programs that
 * allocate memory for each possible file, such as HAProxy.
 */
const openFilesMax = 1_048_576;

/**
 * Lowers a process's limits of open files to `max`, for its later children too. `ulimits` in docker-compose.yml cannot do this:
 * it also raises a lower limit, and where the engine may not do that, the container does not start.
 */
export function capOpenFiles(pid: number, max: number = openFilesMax): void {
  const prlimit = (...args: readonly string[]): string => runProgramSync(['prlimit', `--pid=${pid}`, ...args]).stdout;
  const limits = prlimit('--nofile', '--raw', '--noheadings', '--output=SOFT,HARD').trim().split(' ');
  prlimit(`--nofile=${limits.map((limit) => Math.min(Number(limit), max)).join(':')}`);
}
