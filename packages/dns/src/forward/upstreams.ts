import type { Logger } from '@flotilla/base';
import { reloadingFile } from '@flotilla/process';
import { nameServersOf, type ServerAddress, serverAddressText } from './server-address.js';

/**
 * Tells the forwarder which servers there are: those given, else those that a resolv.conf names now.
 * @returns ends it
 * @throws ConfigError when the file is needed and cannot be read
 */
export function keepUpstreams(
  forwarder: { servers: readonly ServerAddress[] },
  given: readonly ServerAddress[] | undefined,
  resolvConf: string,
  log: Logger,
): () => void {
  const use = (servers: readonly ServerAddress[]) => {
    forwarder.servers = servers;
    if (servers.length > 0) log.info({ servers: servers.map(serverAddressText) }, 'upstream servers');
    else
      log.warn(
        { resolvConf },
        'no upstream server, so names outside the cluster get SERVFAIL; set --upstream, or add a nameserver to --resolv-conf',
      );
  };
  if (given !== undefined) {
    use(given);
    return () => {};
  }
  const file = reloadingFile(resolvConf, log);
  use(nameServersOf(file.current().toString()));
  file.onChange((now) => use(nameServersOf(now.toString())));
  return () => file.close();
}
