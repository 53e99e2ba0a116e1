import { isIP } from 'node:net';
import { urlHost } from '@flotilla/base';
import { proxyFromEnvironment, type Route, type Router } from '@flotilla/http/dial';

const clusterDomains = ['.svc', '.cluster.local'];

/** Chooses the routes to webhooks that have a URL, and to OpenID providers. */
export class Egress {
  /** The Unix socket that leads out of this network namespace, if any. */
  readonly socketPath: string | undefined;
  readonly #proxyOf: (url: URL) => URL | undefined;

  constructor(flags: { serviceClusterIpRange: string; egressSocket?: string | undefined }, environment: NodeJS.ProcessEnv) {
    this.socketPath = flags.egressSocket;
    this.#proxyOf = proxyFromEnvironment(environment, [...clusterDomains, ...flags.serviceClusterIpRange.split(',')]);
  }

  readonly router: Router = async (url) => {
    const proxy = this.#proxyOf(url);
    return proxy === undefined ? this.#direct(url) : [{ proxy, socketPath: this.socketPath }];
  };

  /** The machine's resolver is often on its loopback interface, so that only the socket's other end can resolve a name. */
  #direct(url: URL): readonly Route[] {
    const host = urlHost(url);
    const isOutsideName = isIP(host) === 0 && host !== 'localhost' && !clusterDomains.some((domain) => host.endsWith(domain));
    return isOutsideName && this.socketPath !== undefined ? [{}, { socketPath: this.socketPath }] : [{}];
  }
}
