import { setMaxListeners } from 'node:events';
import { hostname } from 'node:os';
import { type Logger, sleepUnlessAborted } from '@flotilla/base';
import {
  ConfigError,
  type DaemonContext,
  type ReloadingTls,
  reloadingTls,
  tlsPolicy,
  warnIgnored,
  zPages,
} from '@flotilla/process';
import type { KeyValueStore } from '@flotilla/store-client';
import type { AdmissionPlugin } from './admission/admission.js';
import { readAdmissionConfig, unusedAdmissionConfig } from './admission/admission-config.js';
import { type AdmissionMetrics, admissionMetrics } from './admission/admission-metrics.js';
import { admissionPlugins, type PluginOptions } from './admission/plugins/plugins.js';
import { keepPolicyStatuses } from './admission/policies/policy-status.js';
import { Aggregation } from './aggregation/aggregation.js';
import { openAudit } from './audit/audit.js';
import { type Authentication, readAuthentication } from './auth/authentication.js';
import type { TokenAuthenticator } from './auth/authenticators/authenticator.js';
import { reloadingAuthorization } from './auth/reloading-authorization.js';
import { reviews } from './auth/reviews/reviews.js';
import { tokenRequestHandler } from './auth/token-request.js';
import { advertisedAddress } from './bootstrap/advertised-address.js';
import { keepAuthenticationInfo } from './bootstrap/authentication-info.js';
import { compactPeriodically, expiredRevision } from './bootstrap/compaction.js';
import { ensureDefaults } from './bootstrap/ensure.js';
import { keepIdentityLease } from './bootstrap/identity-lease.js';
import { ServiceIpAddresses } from './bootstrap/ip-addresses.js';
import { keepKubernetesService, leaveKubernetesService } from './bootstrap/kubernetes-service.js';
import { markLegacyBehaviors } from './bootstrap/mark-legacy-behaviors.js';
import { liveApiServers, MasterLeases } from './bootstrap/master-leases.js';
import { verifyCachesPeriodically } from './bootstrap/verify-caches.js';
import { warnOfTrustedNamespaces } from './bootstrap/warn-of-trusted-namespaces.js';
import { writeAtStartup } from './bootstrap/write-at-startup.js';
import { type Catalogue, LiveCatalogue } from './catalogue/catalogue.js';
import { RuntimeConfig } from './catalogue/runtime-config.js';
import { componentStatuses } from './component-statuses/component-statuses.js';
import { componentProbes } from './component-statuses/probes.js';
import { type ApiServerFlags, checkFlags, firstServiceIp, http2Limits, nodePortRange, parseWatchCacheSizes } from './config.js';
import { ConfigMistakes } from './config-mistakes.js';
import { conversionMetrics } from './crd/conversion-metrics.js';
import { CustomResources } from './crd/custom-resources.js';
import { servedDefinitions } from './crd/served-definitions.js';
import { createRegistry } from './create-registry.js';
import { ensureFlowConfig, keepFlowConfig } from './flow-control/ensure-flow-config.js';
import { followFlowConfig } from './flow-control/follow-config.js';
import { openFlowControl } from './flow-control/open.js';
import type { SubresourceHandler } from './http/exchange.js';
import { KubeletClient } from './kubelet-client/kubelet-client.js';
import {
  ignoreProxyVariables,
  keepsLegacy,
  lenientConfiguration,
  missingGroups,
  nonportableInput,
  unlimitedAuditLogs,
} from './legacy-behaviors.js';
import { leaveTimeoutMs } from './limits.js';
import { servingTls } from './listener/serving-certificate.js';
import { measuredStore } from './metrics/store-metrics.js';
import type { Registry } from './requests/registry.js';
import { type ApiServerOptions, startApiServer } from './server.js';
import { keepCheckingRanges } from './services/out-of-range.js';
import { encryptAtRest } from './storage/encryption/encrypt-at-rest.js';
import type { StaleValues } from './storage/encryption/encrypted-store.js';
import { refuseForeignData } from './storage/foreign-data.js';
import { openStore, waitForStore } from './store-connection.js';
import { podStreamHandlers } from './subresources/exec/pod-streams.js';
import { podLogHandler } from './subresources/log/pod-log.js';
import { proxyHandlers } from './subresources/proxy/proxy.js';
import { tracedStore } from './tracing/traced-store.js';
import { tracerOf } from './tracing/tracer-of.js';
import { Egress } from './webhooks/egress.js';
import { WebhookClient } from './webhooks/webhook-client.js';

/** Replacements for files and sockets, supplied by a program that embeds the API server. */
interface Embedding {
  readonly store?: KeyValueStore;
  /** Names the identity Lease instead of this host's name. */
  readonly hostname?: string;
  readonly tls?: ReloadingTls;
  readonly listen?: ApiServerOptions['listen'];
  /** Additional token authenticators, tried before those that command-line flags configure. */
  readonly tokens?: readonly TokenAuthenticator[];
  onReady?(port: number): void;
}

/** Runs the API server until the signal aborts. The port is bound first to fail fast; `/readyz` fails until bootstrap is complete. */
export async function runApiServer(flags: ApiServerFlags, context: DaemonContext, embedding: Embedding = {}): Promise<void> {
  checkFlags(flags);
  const { clock, random, log, signal, metrics } = context;
  const runtimeConfig = new RuntimeConfig(flags.runtimeConfig, context.featureGates);
  warnIgnored(log, runtimeConfig.unmatched([...servedDefinitions, ...reviews]));
  const mistakes = new ConfigMistakes(log);
  const nonportable = new ConfigMistakes(log);
  const admissionConfig = readAdmissionConfig(flags.admissionControlConfigFile, mistakes.report);
  const tls = embedding.tls ?? (await servingTls(flags, log));
  const egress = new Egress(flags, process.env);
  const authentication = readAuthentication(flags, {
    ...context,
    egress,
    reportMistake: mistakes.report,
    reportNonportable: nonportable.report,
    keepsMissingGroups: () => keepsLegacy(registry, missingGroups),
  });
  const kubeletTls = {
    cert: flags.kubeletClientCertificate,
    key: flags.kubeletClientKey,
    ca: flags.kubeletCertificateAuthority,
  };
  const kubelets = new KubeletClient(kubeletTls, log, flags.kubeletPreferredAddressTypes);
  const tracer = await tracerOf(flags, context);
  if (tracer !== undefined) kubelets.moreHeaders = () => tracer.headers();
  const connection = embedding.store ? { store: embedding.store, close: async () => {} } : openStore(flags, context, tracer);
  const measured = measuredStore(connection.store, metrics, clock);
  const { store, staleValues } = encryptAtRest(
    tracer === undefined ? measured : tracedStore(measured, tracer),
    flags,
    clock,
    log,
    signal,
    metrics,
    mistakes.report,
  );
  const catalogue = new LiveCatalogue(servedDefinitions);
  const { authorizer, load, complete } = reloadingAuthorization(flags, {
    clock,
    log,
    egress,
    signal,
    reportMistake: mistakes.report,
  });
  const served = runtimeConfig.view(catalogue, servedDefinitions);
  const webhooks = new WebhookClient(clock, random, tracer, egress);
  const counted = admissionMetrics(metrics);
  const strictAddresses = context.featureGates?.get('StrictIPCIDRValidation');
  const advertiseAddress = advertisedAddress(flags.advertiseAddress, flags.bindAddress);
  const plugins = pluginsOf({
    ...flags,
    advertiseAddress,
    strictAddresses,
    admissionConfig,
    webhooks,
    admissionMetrics: counted,
    authorizer,
    clock,
    random,
    log,
  });
  warnIgnored(log, unusedAdmissionConfig(admissionConfig, plugins));
  const readAggregated = (path: string): Promise<unknown> => aggregation.read(path);
  const registry = registryOf(flags, context, {
    store,
    readAggregated,
    staleValues,
    catalogue,
    plugins,
    admissionMetrics: counted,
  });
  // Stops background work. It aborts later than the shutdown signal, so that requests in flight can finish.
  const work = new AbortController();
  // Remove the listener limit, because every request in flight adds an abort listener.
  setMaxListeners(0, work.signal, signal);
  const background = { registry, clock, random, log, signal: work.signal };
  const flowControl = openFlowControl(flags, registry, catalogue, clock);
  const customResources = new CustomResources({
    ...background,
    catalogue,
    webhooks,
    countConversion: conversionMetrics(metrics),
  });
  const proxyClient = proxyClientOf(flags, log);
  const aggregation = new Aggregation({
    ...background,
    catalogue: served,
    proxyClient,
    catchUp: (until) => customResources.catchUp(until),
  });
  try {
    // Until the store has been read, the cluster may be an upgraded one.
    let keepsAuditLogs = async () => true;
    const server = await startApiServer({
      address: flags.bindAddress,
      port: flags.securePort,
      tls,
      listen: embedding.listen,
      store,
      registry,
      catalogue: served,
      runtimeConfig,
      requestTimeoutMs: flags.requestTimeout,
      catchUp: (until) => customResources.catchUp(until),
      aggregation,
      authorizer,
      tokens: [...(embedding.tokens ?? []), ...authentication.tokens(registry)],
      anonymous: authentication.anonymous,
      frontProxy: authentication.frontProxy,
      issuerDocuments: authentication.issuerDocuments,
      handlers: handlersOf(authentication, context, registry, kubelets, advertiseAddress),
      audit: openAudit(flags, { ...context, egress, keepsAllLogs: () => keepsAuditLogs() }),
      tracer,
      flowControl,
      storeCheckMs: { health: flags.etcdHealthcheckTimeout, readiness: flags.etcdReadycheckTimeout },
      tlsPolicy: tlsPolicy(flags),
      http2: http2Limits(flags),
      readsInFlightMax: flags.maxRequestsInflight,
      writesInFlightMax: flags.maxMutatingRequestsInflight,
      clock,
      random,
      log,
      metrics,
      zPages: zPages('apiserver', context, ['/version']),
    });
    log.info({ address: server.address, port: server.port }, 'serving');
    await serveUntilStopped().finally(() => server.close());

    async function serveUntilStopped(): Promise<void> {
      await waitForStore(store, flags.etcdServers, context);
      await refuseForeignData(connection.store, flags.etcdPrefix);
      const marked = await markLegacyBehaviors(store, flags.etcdPrefix, log);
      if (!(await keepsLegacy(registry, lenientConfiguration, marked))) mistakes.enforce();
      if (!(await keepsLegacy(registry, nonportableInput, marked))) nonportable.enforce();
      egress.start(() => keepsLegacy(registry, ignoreProxyVariables, marked));
      keepsAuditLogs = () => keepsLegacy(registry, unlimitedAuditLogs, marked);
      await writeAtStartup(
        'the default namespaces, priority classes and roles',
        () => ensureDefaults(registry, signal, random.next()),
        context,
      );
      await keepAuthenticationInfo({ ...background, authentication, tls, signal });
      await writeAtStartup('the default FlowSchemas and priority levels', () => ensureFlowConfig(registry, signal), context);
      await Promise.all([
        load(background),
        customResources.load(),
        ...(flowControl === undefined ? [] : [followFlowConfig(flowControl, background)]),
      ]);
      await aggregation.load();
      // Start this after CRDs are loaded, because admission policies are type-checked against their schemas.
      await keepPolicyStatuses({ ...background, catalogue });
      complete();
      server.markReady();
      log.info({}, 'ready');
      embedding.onReady?.(server.port);
      const service = {
        ...background,
        leases: new MasterLeases(store, flags.etcdPrefix, advertisedAddress(flags.advertiseAddress, server.address)),
        serviceCidr: flags.serviceClusterIpRange,
        clusterIp: firstServiceIp(flags.serviceClusterIpRange),
        port: server.port,
        onLeaseLost: () => server.shedWatches(),
        signal,
      };
      const tasks = [keepKubernetesService(service), keepFlowConfig({ ...background, signal })];
      if (flags.etcdCompactionInterval > 0) {
        tasks.push(compactPeriodically(store, flags.etcdCompactionInterval, { clock, log, signal }, flags.historyRetention));
      }
      tasks.push(keepCheckingRanges({ ...service, nodePorts: nodePortRange(flags) }, log));
      // Shutdown does not wait for these, whose requests may hang while the store is down.
      void keepIdentityLease({ ...background, signal }, embedding.hostname ?? hostname());
      void new ServiceIpAddresses({ ...background, signal }).start();
      void warnOfTrustedNamespaces(registry, log);
      void verifyCachesPeriodically({ ...background, signal });
      await Promise.all(tasks);
      server.stopping();
      await Promise.race([
        leaveKubernetesService({ ...service, signal: work.signal }).catch((error: unknown) =>
          log.warn(
            { err: error },
            'failed to remove this server from the endpoints of the kubernetes Service; its lease will expire',
          ),
        ),
        sleepUnlessAborted(clock, leaveTimeoutMs, work.signal),
      ]);
    }
  } finally {
    work.abort(new Error('the server has stopped'));
    tls.close();
    authentication.close();
    proxyClient?.close();
    await registry.close();
    await webhooks.close();
    await connection.close();
    await kubelets.close();
    await tracer?.close();
  }
}

/** @throws ConfigError when a file cannot be read */
function proxyClientOf({ proxyClientCertFile: cert, proxyClientKeyFile: key }: ApiServerFlags, log: Logger) {
  return cert === undefined || key === undefined ? undefined : reloadingTls({ cert, key }, log);
}

function pluginsOf(options: PluginOptions): readonly AdmissionPlugin[] {
  try {
    return admissionPlugins(options);
  } catch (error) {
    throw error instanceof RangeError ? new ConfigError(error.message) : error;
  }
}

function registryOf(
  flags: ApiServerFlags,
  context: DaemonContext,
  parts: {
    store: KeyValueStore;
    staleValues: StaleValues | undefined;
    catalogue: Catalogue;
    plugins: readonly AdmissionPlugin[];
    admissionMetrics: AdmissionMetrics;
    readAggregated(path: string): Promise<unknown>;
  },
): Registry {
  const { clock, random, log } = context;
  const servers = () => liveApiServers(parts.store, flags.etcdPrefix);
  return createRegistry({
    ...parts,
    prefix: flags.etcdPrefix,
    expiredRevision: flags.historyRetention > 0 ? () => expiredRevision(parts.store) : undefined,
    computed: new Map([['componentstatuses', componentStatuses(componentProbes(flags, context, servers))]]),
    watchCacheSizes: { byDefault: flags.defaultWatchCacheSize, byResource: parseWatchCacheSizes(flags.watchCacheSizes) },
    eventTtlSeconds: Math.ceil(flags.eventTtl / 1_000),
    services: { clusterIpRange: flags.serviceClusterIpRange, nodePorts: nodePortRange(flags) },
    clock,
    random,
    log,
  });
}

function handlersOf(
  authentication: Authentication,
  { random }: DaemonContext,
  registry: Registry,
  kubelets: KubeletClient,
  advertiseAddress: string,
): ReadonlyMap<string, SubresourceHandler> {
  return new Map([
    ['pods/log', podLogHandler(registry, kubelets)],
    ['serviceaccounts/token', tokenRequestHandler(authentication.tokenIssuer(registry))],
    ...podStreamHandlers(registry, kubelets),
    ...proxyHandlers(registry, kubelets, random, advertiseAddress),
  ]);
}
