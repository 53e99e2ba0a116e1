import { readdirSync, readFileSync } from 'node:fs';
import { ignoreCodes } from '@flotilla/base';

const ignoreExited = ignoreCodes('ENOENT', 'ESRCH');

/**
 * Sends SIGSTOP to all descendants of a process, parents first, so that they start no more children.
 * @returns a function that resumes them, children first, so that no parent sees a stopped child
 */
export function suspendTree(rootPid: number): () => void {
  const pids = childrenOf(rootPid);
  for (const pid of pids) {
    send(pid, 'SIGSTOP');
    pids.push(...childrenOf(pid));
  }
  return () => {
    for (const pid of pids.toReversed()) send(pid, 'SIGCONT');
  };
}

function childrenOf(pid: number): number[] {
  try {
    const lists = readdirSync(`/proc/${pid}/task`).map((task) => readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8'));
    return lists.join(' ').split(' ').filter(Boolean).map(Number);
  } catch (error) {
    ignoreExited(error);
    return [];
  }
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    ignoreExited(error);
  }
}
