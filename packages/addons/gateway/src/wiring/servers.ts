import { resourceTypes } from '@flotilla/api';
import { type Metrics, reloadingTls } from '@flotilla/process';
import { ClientCertificates } from '../access/client-certificates.js';
import { HttpsRedirects } from '../access/https-redirects.js';
import { Passwords } from '../access/passwords.js';
import { AcmeChallenges } from '../acme-challenges.js';
import { ClientLookup } from '../forward/client-address.js';
import { Dialer } from '../forward/dialer.js';
import { Gateway } from '../gateway.js';
import { DedicatedAddresses } from '../gateway-api/own-addresses.js';
import { httpsPorts } from '../https-port.js';
import { type HttpPort, ListenerServers } from '../l4/listener-servers.js';
import type { Options } from '../options.js';
import { Router } from '../router.js';
import type { Backends } from '../routing/backends.js';
import { watchReadyAddresses, watchUnreadyAddresses } from '../routing/ready-addresses.js';
import { isSharedEntry, sharedEntries } from '../routing/rule.js';
import { defaultCertificate, type StopServer, startServer } from '../servers.js';
import { Traffic } from '../traffic/traffic.js';
import type { Cluster } from './cluster.js';
import type { Routes } from './routes.js';

interface ServersDeps {
  readonly cluster: Cluster;
  readonly backends: Backends;
  readonly routes: Routes;
  readonly metrics: Metrics;
}

export interface Servers {
  readonly passwords: Passwords;
  readonly clientCertificates: ClientCertificates;
  readonly ownAddresses: DedicatedAddresses;
  /** Opens the ports that Ingresses share. Those of a Gateway's own address follow the plan. */
  listen(): Promise<void>;
  close(): Promise<void>;
}

/** Creates what handles connections and requests. */
export function createServers(options: Options, { cluster, backends, routes, metrics }: ServersDeps): Servers {
  const { client, services, slices, shared, accessWatches, events, clock, log, signal } = cluster;
  const { configuration, ownership } = routes;
  const { bindAddress: address, tlsCertFile: cert, tlsPrivateKeyFile: key } = options;
  const fallback = cert === undefined || key === undefined ? undefined : defaultCertificate(reloadingTls({ cert, key }, log));
  const passwords = new Passwords(accessWatches.secret, clock);
  const clientCertificates = new ClientCertificates(accessWatches.secret);
  const isForwarder = (peer: string) => cluster.looksUpClients() && accessWatches.isInternalIp(peer);
  const isReady = watchReadyAddresses(slices, (host) => dialer.reachability.onUnready(host));
  const dialer: Dialer = new Dialer({ clock, log, isReady, ...watchUnreadyAddresses(slices) });
  const httpsRedirects = new HttpsRedirects({
    certifiedName: (host) => fallback && routes.certificates.certifiedName(host, ownership.certificateSources(host)),
    httpsPortFor: httpsPorts(options, shared),
  });
  events.on('configurationUpdated', httpsRedirects.clearCache).on('namedSecretChanged', httpsRedirects.clearCache);
  const traffic = new Traffic({
    events: client.resource(resourceTypes.events),
    registry: metrics.registry,
    existingUids() {
      const { HTTPRoute, GRPCRoute } = cluster.gatewayKinds.routes;
      return new Set([...cluster.ingresses.list(), ...HTTPRoute.list(), ...GRPCRoute.list()].map(({ metadata }) => metadata.uid));
    },
    clock,
    random: cluster.random,
    log,
  });
  const gateway = new Gateway({
    dialer,
    challenges: new AcmeChallenges(client),
    clients: new ClientLookup({ isForwarder, clock, log }),
    router: new Router(configuration, backends),
    settings: cluster.settings,
    clientCertificates,
    passwords,
    isNodeAddress: accessWatches.isNodeAddress,
    httpsRedirects,
    traffic,
    clock,
    log,
  });
  const startHttp = ({ entry, ...own }: HttpPort): Promise<StopServer> => {
    const certificateFor = (host: string) => configuration.certificateFor(entry.id, host);
    const clientAuthFor = (host: string) => {
      const auth = isSharedEntry(entry.id) ? ownership.clientAuthOf(host) : undefined;
      const trust = auth && clientCertificates.trustOf(auth);
      return typeof trust === 'string' ? undefined : trust; // without a valid CA, its requests get 503
    };
    return startServer(gateway, { address, entry, fallback, certificateFor, clientAuthFor, clock, ...own });
  };
  const listeners = new ListenerServers({ address, configuration, backends, dialer, startHttp, clock, log });
  const ownAddresses = new DedicatedAddresses({
    client,
    services,
    slices,
    clock,
    signal,
    plan: () => configuration.plan,
    startServer: listeners.start,
    synced: () => events.emit('routeStatusStale'),
  });
  events.on('configurationUpdated', (hasNewPlan) => {
    if (hasNewPlan) ownAddresses.request();
  });

  const stops: StopServer[] = [];
  return {
    passwords,
    clientCertificates,
    ownAddresses,
    async listen() {
      stops.push(await startHttp({ entry: sharedEntries.http, port: options.httpPort }));
      if (fallback !== undefined)
        stops.push(await startHttp({ entry: sharedEntries.https, port: options.httpsPort, intercept: listeners.passThrough }));
    },
    async close() {
      fallback?.tls.close();
      await Promise.all([ownAddresses.close(), ...stops.map((stop) => stop())]);
      traffic.close();
      gateway.close();
      dialer.close();
    },
  };
}
