import { join } from 'node:path';
import { ApiClient, loadKubeconfig } from '@flotilla/client';
import { defineDaemon, integerFlag, listFlag, reloadingTls, requiredFlag } from '@flotilla/process';
import { checkoutRoot } from '@flotilla/system';
import { ApiClients } from './api-clients.ts';
import { KubeconfigSession } from './kubeconfig-session.ts';
import { privateOrigin, reasonAgainstLink } from './link-policy.ts';
import { PageFiles } from './page-files.ts';
import { PodPages } from './pod-pages/pod-pages.ts';
import { serveDashboard } from './server.ts';
import { Upstream } from './upstream.ts';

export interface Options {
  readonly kubeconfig?: string;
  readonly bindAddress: string;
  readonly port: number;
  readonly clusterName?: string;
  readonly storeMetricsUrls: readonly string[];
  readonly supervisorSocket?: string;
  readonly signInLink?: boolean;
  readonly tlsCertFile?: string;
  readonly tlsPrivateKeyFile?: string;
}

export { createSignInLink } from '@flotilla/client/sign-in-link';

const pageFolder = join(checkoutRoot, 'packages/addons/dashboard/page/bundle');
const plainHttpText =
  'no sign-in link is printed, because its session would cross the network in plain text; omit --bind-address, or set --tls-cert-file';

export const daemon = defineDaemon<Options>({
  name: 'dashboard',
  description: "Serves the web dashboard, and prints a link that signs in with the kubeconfig's permissions",
  options(command) {
    command
      .option('--kubeconfig <file>', 'kubeconfig for the API server; only the session of the printed link acts as its user')
      .option('--sign-in-link', 'print the link even if standard output is not a terminal; any user who reads it can sign in')
      .option('--bind-address <ip>', 'IP address to listen on', '127.0.0.1')
      .option('--cluster-name <name>', "the name that the dashboard shows (default: the API server's host)")
      .option('--supervisor-socket <path>', "control socket of a local cluster's supervisor, for the fault lab")
      .option('--tls-cert-file <file>', 'TLS serving certificate (default: plain HTTP)')
      .option('--tls-private-key-file <file>', 'private key for --tls-cert-file');
    listFlag(command, 'store-metrics-urls', 'metrics URLs of the store members: [name=]http://host:2381,…');
    integerFlag(command, 'port', 'port to listen on', 8_480, { min: 0, max: 65_535 });
  },
  async run(options, { clock, random, log, signal }) {
    const path = requiredFlag('kubeconfig', options.kubeconfig);
    const noLinkReason = reasonAgainstLink(options);
    // A workstation may be behind a proxy, and its owner may switch to another context while a session lasts.
    const connection = await loadKubeconfig(
      path,
      noLinkReason === undefined ? { usesProxyVariables: true, pinsContext: true } : {},
    );
    const clientOptions = { clock, random, log, userAgent: 'flotilla-dashboard' };
    const client = new ApiClient({ ...clientOptions, connection });
    const podPages = new PodPages(clock);
    const session = new KubeconfigSession(client, () => podPages.endOf(client));
    const upstream = new Upstream(connection, session);
    const clients = new ApiClients(upstream, session, clientOptions);
    const { tlsCertFile: cert, tlsPrivateKeyFile: key } = options;
    const close = await serveDashboard({
      address: options.bindAddress,
      port: options.port,
      tls: cert === undefined ? undefined : reloadingTls({ cert, key: requiredFlag('tls-private-key-file', key) }, log),
      upstream,
      client,
      clients,
      session,
      log,
      page: new PageFiles(pageFolder),
      podPages,
      clusterName: options.clusterName ?? new URL(client.transport.server).hostname,
      storeUrls: options.storeMetricsUrls,
      supervisorSocket: options.supervisorSocket,
      onListening(port) {
        if (noLinkReason !== undefined) return log.info({}, `no sign-in link is printed, because ${noLinkReason}`);
        const origin = privateOrigin(options, port);
        if (origin === undefined) return log.warn({}, plainHttpText);
        // biome-ignore lint/suspicious/noConsole: the link is for the user, and must stay out of the log
        session.offer((code) => console.log(`Open this link to sign in. It works once.\n${origin}/login/${code}`));
      },
    });
    if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
    session.close();
    podPages.close();
    await Promise.all([close(), client.close(), clients.close()]);
  },
});
