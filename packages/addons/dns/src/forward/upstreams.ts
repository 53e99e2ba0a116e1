import type { Logger } from '@flotilla/base';
import { reloadingFile } from '@flotilla/process';
import { nameServersOf, type ServerAddress, serverAddressText } from './server-address.js';

/**
 * Sets the forwarder's servers to `given`, or else keeps them in sync with the resolv.conf file.
 * @returns a function that stops watching the file
 * @throws ConfigError if the file is needed and cannot be read
 */
export function syncUpstreams(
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
