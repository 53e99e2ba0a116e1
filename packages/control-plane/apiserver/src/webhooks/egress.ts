import { isIP } from 'node:net';
import { urlHost } from '@flotilla/base';
import { proxyFromEnvironment, type Route, type Router } from '@flotilla/http/dial';

const clusterDomains = ['.svc', '.cluster.local'];

/** Chooses the routes to webhooks that have a URL, and to OpenID providers. */
export class Egress {
  /** The Unix socket that leads out of this network namespace, if any. */
  readonly socketPath: string | undefined;
  readonly #proxyOf: (url: URL) => URL | undefined;
  #start: (ignoresVariables: () => Promise<boolean>) => void = () => {};
  readonly #started = new Promise<() => Promise<boolean>>((resolve) => {
    this.#start = resolve;
  });

  constructor(flags: { serviceClusterIpRange: string; egressSocket?: string | undefined }, environment: NodeJS.ProcessEnv) {
    this.socketPath = flags.egressSocket;
    this.#proxyOf = proxyFromEnvironment(environment, [...clusterDomains, ...flags.serviceClusterIpRange.split(',')]);
  }

  /** Until this is called, a connection that may need a proxy waits, because only the store says whether the cluster uses one. */
  start(ignoresVariables: () => Promise<boolean>): void {
    this.#start(ignoresVariables);
  }

  readonly router: Router = async (url) => {
    if (!this.#mayNeedProxy(url)) return this.#direct(url);
    const ignoresVariables = await this.#started;
    return (await ignoresVariables()) ? this.#direct(url) : [{ proxy: this.#proxyOf(url), socketPath: this.socketPath }];
  };

  /** The machine's resolver is often on its loopback interface, so that only the socket's other end can resolve a name. */
  #direct(url: URL): readonly Route[] {
    const host = urlHost(url);
    const isOutsideName = isIP(host) === 0 && host !== 'localhost' && !clusterDomains.some((domain) => host.endsWith(domain));
    return isOutsideName && this.socketPath !== undefined ? [{}, { socketPath: this.socketPath }] : [{}];
  }

  #mayNeedProxy(url: URL): boolean {
    try {
      return this.#proxyOf(url) !== undefined;
    } catch {
      return true; // An invalid variable fails the connection only if the cluster uses the variables.
    }
  }
}
