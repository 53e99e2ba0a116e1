import { hostname } from 'node:os';
import { type EndpointSlice, gatewaySharing, type Persisted, resourceTypes } from '@flotilla/api';
import { afterLeavingService, InformerFactory, keyOf, PendingChanges } from '@flotilla/client';
import { EventRecorder } from '@flotilla/controller-kit';
import { connectWithCheckpoints } from '@flotilla/controller-kit/daemon';
import {
  addCheckpointFlags,
  booleanFlag,
  type CheckpointFlags,
  defineDaemon,
  integerFlag,
  listFlag,
  reloadingTls,
  serveHealth,
} from '@flotilla/process';
import { Counter } from 'prom-client';
import { AccessWatches } from './access/access-watches.js';
import { ClientCertificates } from './access/client-certificates.js';
import { Passwords } from './access/passwords.js';
import { AcmeChallenges } from './acme-challenges.js';
import { Configuration } from './configuration.js';
import { Debouncer } from './debouncer.js';
import { ClientLookup } from './forward/client-address.js';
import { Gateway } from './gateway.js';
import { GatewayKinds } from './gateway-api/gateway-kinds.js';
import { DedicatedAddresses } from './gateway-api/own-addresses.js';
import { isExclusive, serviceKeyOf } from './gateway-api/own-service.js';
import { controllerName } from './gateway-api/plan.js';
import { StatusReporter } from './gateway-api/status-reporter.js';
import { GrantedSecrets, tlsSecrets } from './granted-secrets.js';
import { IngressReporter } from './ingress-reporter.js';
import { type HttpPort, ListenerServers } from './l4/listener-servers.js';
import { eventMessageMax, reportDelayMs, settleMs, warnAgainMs } from './limits.js';
import { Ownership } from './ownership/ownership.js';
import { planRecords } from './ownership/plan-records.js';
import { StoredAges } from './ownership/stored-ages.js';
import { StoredHostnames } from './ownership/stored-hostnames.js';
import { Router } from './router.js';
import { BackendAddresses } from './routing/backend-addresses.js';
import { BackendIsolation } from './routing/backend-isolation.js';
import { Backends, mayHaveRejectedEndpoints, serviceOf } from './routing/backends.js';
import { ClusterAddresses } from './routing/cluster-addresses.js';
import { HostAudit } from './routing/host-audit.js';
import { isSharedEntry, type Owner, sharedEntries } from './routing/rule.js';
import { defaultCertificate, type StopServer, startServer } from './servers.js';
import { Settings } from './settings.js';
import { SharedService } from './shared-service.js';
import { Certificates } from './tls/certificates.js';

export interface Options extends CheckpointFlags {
  readonly kubeconfig?: string;
  readonly master?: string;
  readonly grantedSecrets?: boolean;
  readonly lookUpClients?: boolean;
  readonly bindAddress: string;
  readonly clusterDomain: string;
  readonly httpPort: number;
  readonly httpsPort: number;
  readonly healthzPort: number;
  readonly publishAddresses: readonly string[];
  readonly tlsCertFile?: string;
  readonly tlsPrivateKeyFile?: string;
}

export const daemon = defineDaemon<Options>({
  name: 'gateway',
  description: 'Runs the Ingress and Gateway API controller, which routes HTTP requests to pods by host and path',
  options(command) {
    command
      .option('--kubeconfig <file>', 'kubeconfig for the API server')
      .option('--master <url>', "the API server's URL; overrides the one in the kubeconfig")
      .option('--bind-address <ip>', 'IP address to listen on', '0.0.0.0')
      .option('--cluster-domain <domain>', 'DNS domain of the Services that an ExternalName or auth-url names', 'cluster.local')
      .option('--tls-cert-file <file>', 'default TLS certificate, for hosts without their own; HTTPS is disabled without it')
      .option('--tls-private-key-file <file>', 'private key for --tls-cert-file');
    booleanFlag(command, 'granted-secrets', 'watch only the TLS Secrets that Roles named flotilla:node-gateway list', false);
    booleanFlag(
      command,
      'look-up-clients',
      'ask forwarding nodes for client addresses without the node load balancer too',
      false,
    );
    integerFlag(command, 'http-port', 'port for HTTP', 80, { min: 0, max: 65_535 });
    integerFlag(command, 'https-port', 'port for HTTPS', 443, { min: 0, max: 65_535 });
    addCheckpointFlags(command);
    integerFlag(command, 'healthz-port', 'port of the health and metrics server', 10_252, { min: 0, max: 65_535 });
    listFlag(command, 'publish-addresses', 'addresses to publish in the status of Ingresses and Gateways');
  },
  async run(options, context) {
    const { clock, random, log, metrics, signal: stopping } = context;
    const client = await connectWithCheckpoints('flotilla-gateway', options, context);
    const signal = afterLeavingService(client, { service: 'gateway', addresses: [options.bindAddress] }, stopping);
    const factory = new InformerFactory(client);
    const optional = new InformerFactory(client);
    const ingresses = factory.informer(resourceTypes.ingresses);
    const classes = factory.informer(resourceTypes.ingressClasses);
    const secrets = options.grantedSecrets
      ? new GrantedSecrets(factory, optional)
      : factory.informer(resourceTypes.secrets, { fieldSelector: tlsSecrets });
    const services = factory.informer(resourceTypes.services);
    const slices = factory.informer(resourceTypes.endpointSlices);
    const settings: Settings = new Settings(optional, {
      changed: () => {
        if (settings.values.trustedProxies ?? settings.values.proxyProtocolFrom) accessWatches.watchNodes();
        recheck();
        reload.request();
      },
      rejected: (configMap, message) => recorder.warning(configMap, 'SettingRejected', message.slice(0, eventMessageMax)),
    });
    const trustsNamespaces = () => settings.keepsLegacy(gatewaySharing.legacyAnnotation);
    const shared: SharedService = new SharedService(services, options.publishAddresses, () => {
      if (options.lookUpClients || shared.isOnNodes) accessWatches.watchNodes();
      replan();
    });
    const reportAll = () => {
      reporter.allChanged();
      reportIngresses.request();
    };
    const recheck = () => {
      backends.clearCache();
      audit.refresh();
      reportAll();
    };
    const isolation = new BackendIsolation({
      cluster: new ClusterAddresses({ services, slices, nodes: () => accessWatches.watchNodes(), shared, changed: recheck }),
      isEnforced: () => !trustsNamespaces(),
      isExempt: settings.allowsClusterBackends,
    });
    const addresses = new BackendAddresses({
      isLenient: () => settings.keepsLegacy('legacy.flotilla.local/local-backends'),
      isolation,
    });
    const backends: Backends = new Backends({ services, slices, addresses, isolation, clusterDomain: options.clusterDomain });
    const audit: HostAudit = new HostAudit(addresses, reportAll);
    const certificates = new Certificates((key) => secrets.get(key));
    const update = async () => {
      const { plan } = configuration;
      await configuration.update();
      hostnames.writer.request();
      reportIngresses.request();
      if (configuration.plan === plan) return;
      ownAddresses.request();
      reportRoutes.request();
    };
    const reload = new Debouncer(clock, settleMs, async () => {
      if ([ingresses, classes, secrets, services].every(({ hasSynced }) => hasSynced)) await update();
    });
    const replan = () => {
      configuration.invalidatePlan();
      reload.request();
    };
    const referenceChanged = (kind: 'Service' | 'Secret', key: string) => {
      reporter.referenceChanged(kind, key);
      reportIngresses.request();
      if (kind === 'Service') reportRoutes.request();
    };
    const gatewayKinds = new GatewayKinds(optional, { changed: replan, touched: () => reportRoutes.request() });
    const accessWatches = new AccessWatches(client, (key) => referenceChanged('Secret', key));
    const passwords = new Passwords(accessWatches.secret, clock);
    const clientCertificates = new ClientCertificates(accessWatches.secret);
    const ages = new StoredAges({ client, factory: optional, changed: reload.request, clock, log, signal });
    const hostnames: StoredHostnames = new StoredHostnames({
      factory: optional,
      changed: reload.request,
      plan: (records, hasExpired) => {
        const { namespaces } = settings;
        // A record outlasts its objects, so none is written from a partial or restored view.
        const isCurrent = [ingresses, namespaces].every(({ hasSynced, isRestored }) => hasSynced && !isRestored);
        const facts = isCurrent && configuration.isComplete ? ownership.recordFacts(records) : undefined;
        return (
          facts &&
          planRecords({
            ...facts,
            namespaceExists: (name) => namespaces.get(name) !== undefined,
            nowMs: clock.wallMs(),
            hasExpired,
          })
        );
      },
      clock,
      log,
      signal,
    });
    settings.namespaces.addHandler({ deleted: hostnames.writer.request });
    const ownership: Ownership = new Ownership({
      ages,
      hostnames,
      isEnforced: () => !settings.keepsLegacy('legacy.flotilla.local/unowned-hostnames'),
      needsConsent: () => !trustsNamespaces(),
    });
    const configuration: Configuration = new Configuration({
      ingresses: new PendingChanges(ingresses, reload.request),
      classes,
      gatewayKinds,
      certificates,
      secretOf: (key) => secrets.get(key),
      ownership,
      placement: {
        get sharedAddresses() {
          return [...options.publishAddresses, ...shared.addresses()];
        },
        get hasOnlyNodePorts() {
          return shared.hasOnlyNodePorts;
        },
        hasService: (one) => isExclusive(services.get(serviceKeyOf(one))),
      },
      accessWatches,
      onIngressChanged: (key) => reporter.ingressChanged(key),
      log,
    });
    const { tlsCertFile: cert, tlsPrivateKeyFile: key } = options;
    const fallback = cert === undefined || key === undefined ? undefined : defaultCertificate(reloadingTls({ cert, key }, log));
    const serve = ({ entry, ...own }: HttpPort): Promise<StopServer> => {
      const certificateFor = (host: string) => configuration.certificateFor(entry.id, host);
      const clientAuthFor = (host: string) => {
        const auth = isSharedEntry(entry.id) ? ownership.clientAuthOf(host) : undefined;
        const trust = auth && clientCertificates.trustOf(auth);
        return typeof trust === 'string' ? undefined : trust; // without a valid CA, its requests get 503
      };
      return startServer(gateway, {
        address: options.bindAddress,
        entry,
        fallback,
        certificateFor,
        clientAuthFor,
        clock,
        ...own,
      });
    };
    const ownAddresses = new DedicatedAddresses({
      client,
      services,
      slices,
      clock,
      signal,
      plan: () => configuration.plan,
      startServer: new ListenerServers({ address: options.bindAddress, configuration, backends, startHttp: serve, clock, log })
        .start,
      synced: () => reportRoutes.request(),
    });
    const recorder = new EventRecorder({
      events: client.resource(resourceTypes.events),
      component: controllerName,
      host: hostname(),
      clock,
      random,
      log,
    });
    const reporter: IngressReporter = new IngressReporter({
      ingresses: client.resource(resourceTypes.ingresses),
      recorder,
      backends,
      certificates,
      log,
      accessProblemsOf: ({ basicAuth, clientAuth }) =>
        [
          basicAuth && accessWatches.hasSynced(basicAuth.secret) && passwords.problemOf(basicAuth),
          clientAuth && accessWatches.hasSynced(clientAuth.secret) && clientCertificates.trustOf(clientAuth),
        ].filter((one) => typeof one === 'string'),
      crossingsOf: (backend) => audit.problemsOf(backend),
      trustsNamespaces,
      addresses: shared.addresses,
      ports: shared.ports,
    });
    const statusReporter = new StatusReporter({
      client,
      clock,
      log,
      backends,
      recorder,
      kinds: gatewayKinds,
      ownAddresses,
      addresses: shared.addresses,
    });
    const reportLater = (report: () => Promise<void>) =>
      new Debouncer(clock, reportDelayMs, async () => {
        if (!signal.aborted && services.hasSynced) await report();
      });
    const reportIngresses = reportLater(() => reporter.report(configuration));
    const reportRoutes = reportLater(() => statusReporter.report(configuration.plan, signal));
    const warnAgain: Debouncer = new Debouncer(clock, warnAgainMs, async () => {
      audit.refresh();
      hostnames.writer.request();
      reporter.repeatWarnings();
      reportIngresses.request();
      warnAgain.request();
    });
    classes.addHandler(onAnyChange(reload.request));
    secrets.addHandler(onAnyChange(replan));
    secrets.addHandler(onAnyChange((secret) => referenceChanged('Secret', keyOf(secret))));
    services.addHandler(onAnyChange((service) => referenceChanged('Service', keyOf(service))));
    const onSlice = (slice: EndpointSlice) => mayHaveRejectedEndpoints(slice) && referenceChanged('Service', serviceOf(slice));
    slices.addHandler({ added: onSlice, updated: (before, slice) => [before, slice].forEach(onSlice), deleted: onSlice });

    const requests = new Counter({
      name: 'flotilla_gateway_requests_total',
      help: 'Requests by Ingress or route, and status code',
      labelNames: ['ingress', 'route', 'code'],
      registers: [metrics.registry],
    });
    const counted = (owner: Owner | undefined, code: number) => {
      const name = owner === undefined ? '' : `${owner.namespace}/${owner.name}`;
      requests.inc(owner === undefined || owner.kind === 'Ingress' ? { ingress: name, code } : { route: name, code });
    };
    const httpsPortFor = (httpPort: number) => {
      if (httpPort === shared.nodePort('http')) return shared.nodePort('https');
      return httpPort === options.httpPort && options.httpsPort !== 443 ? options.httpsPort : undefined;
    };
    const isForwarder = (address: string) => (options.lookUpClients || shared.isOnNodes) && accessWatches.isInternalIp(address);
    const gateway = new Gateway({
      challenges: new AcmeChallenges(client),
      clients: new ClientLookup({ isForwarder, clock, log }),
      router: new Router(configuration, backends),
      settings,
      clientCertificates,
      passwords,
      isNodeAddress: accessWatches.isNodeAddress,
      httpsPortFor,
      counted,
      clock,
      log,
    });
    const watching = Promise.all([factory.run(signal), optional.run(signal)]);
    await factory.synced(signal).catch(() => {}); // rejects only on abort
    await gatewayKinds.synced(signal);
    configuration.invalidatePlan();
    await update();
    await gatewayKinds.caBundles.synced(signal); // the first plan starts their watches
    await update();
    const stops = [await serve({ entry: sharedEntries.http, port: options.httpPort })];
    if (fallback !== undefined) stops.push(await serve({ entry: sharedEntries.https, port: options.httpsPort }));
    const checks = { shutdown: () => stopping.throwIfAborted() };
    const health = await serveHealth({ address: options.bindAddress, port: options.healthzPort, checks, metrics, log });
    warnAgain.request();
    await watching;
    warnAgain.stop();
    reload.stop();
    hostnames.writer.stop();
    reportIngresses.stop();
    reportRoutes.stop();
    fallback?.tls.close();
    await Promise.all([ownAddresses.close(), ...stops.map((stop) => stop())]);
    gateway.close();
    accessWatches.close();
    await health.close();
    await client.close();
  },
});

function onAnyChange(listener: (object: Persisted) => void) {
  return { added: listener, updated: listener, deleted: listener };
}
