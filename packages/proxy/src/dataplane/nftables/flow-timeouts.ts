import { errorMessage, joinSafe, type Logger, safe, safeInteger, safeName } from '@flotilla/base';
import type { RunCommand } from '../../command.js';
import { flowTimeoutsSeconds } from '../../limits.js';

/**
 * Tells this host's kernel how long it remembers connections on which nothing is said. On its own it forgets one that a side has closed after a
 * minute, and what the other side still sends leads nowhere. The settings are there once a table looks at connections.
 */
export async function setFlowTimeouts(run: RunCommand, log: Logger): Promise<void> {
  const settings = Object.entries(flowTimeoutsSeconds).map(
    ([state, seconds]) => safe`echo ${safeInteger(seconds)} >/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_${safeName(state)}`,
  );
  try {
    await run('sh', ['-ec', joinSafe(settings, '\n')]);
  } catch (error) {
    log.warn({ detail: errorMessage(error) }, 'failed to set conntrack timeouts; idle connections may be dropped early');
  }
}
