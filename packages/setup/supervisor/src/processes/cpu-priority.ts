import { getPriority, setPriority } from 'node:os';
import type { Logger } from '@flotilla/base';
import type { ProcessSpec } from '@flotilla/cluster';

/**
 * The daemons that others wait for. If they get no more CPU time than each of their clients, a slow machine's requests time out, and
 * the retries slow them down further. The kubelet is not among them, because its containers would inherit the priority.
 */
const servers: readonly string[] = ['store', 'apiserver', 'loadbalancer', 'gateway', 'dns'];
/** Gives about three times the CPU weight. */
const niceStep = 5;

/** Call it right after the spawn: on Linux, it affects only the main thread, and the threads that start later. */
export function prioritize({ name, component }: Pick<ProcessSpec, 'name' | 'component'>, pid: number, log: Logger): void {
  if (!servers.includes(component)) return;
  try {
    setPriority(pid, Math.max(-20, getPriority() - niceStep));
  } catch (err) {
    log.debug({ process: name, err }, 'failed to raise the CPU priority, as without CAP_SYS_NICE');
  }
}
