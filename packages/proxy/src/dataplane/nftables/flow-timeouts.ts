import { errorMessage, type Logger } from '@flotilla/base';
import type { RunCommand } from '../../command.js';
import { flowTimeoutsSeconds } from '../../limits.js';

/**
 * Tells this host's kernel how long it remembers connections on which nothing is said. On its own it forgets one that a side has closed after a
 * minute, and what the other side still sends leads nowhere. The settings are there once a table looks at connections.
 */
export async function setFlowTimeouts(run: RunCommand, log: Logger): Promise<void> {
  const settings = Object.entries(flowTimeoutsSeconds).map(
    ([state, seconds]) => `echo ${seconds} >/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_${state}`,
  );
  try {
    await run('sh', ['-c', settings.join(' && ')]);
  } catch (error) {
    log.warn({ detail: errorMessage(error) }, 'failed to set conntrack timeouts; idle connections may be dropped early');
  }
}
