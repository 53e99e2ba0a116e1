import {
  apiVersionOf,
  hasReason,
  ignoreNotFound,
  imageCatalogKey,
  type KubernetesObject,
  type Node,
  type Persisted,
  type Pod,
  parseImageCatalog,
  type ResourceType,
  resourceTypes,
  StatusError,
} from '@flotilla/api';
import { errorMessage, sleep, within } from '@flotilla/base';
import { type ApiClient, ConnectionError, resourcePath } from '@flotilla/client';
import type { Diagnose } from '@flotilla/scheduling/diagnose';
import { gatewayAddon } from './infrastructure/addons.ts';
import {
  diskTimeoutMs,
  leaseWatch,
  logTailLines,
  openPortsMax,
  partialReport,
  podRequestsMax,
  podRequestTimeoutMs,
  quorumReadTimeoutMs,
} from './limits.ts';
import { readEndedLogs } from './logs/read-ended.ts';
import { readLogTail } from './logs/read-tail.ts';
import { Redactor } from './logs/redact.ts';
import { secretNamesOf } from './pods/references.ts';
import type { ContainerLog, Disk, FileSystem, PodLike, View } from './view.ts';

export interface SnapshotOptions {
  /** List each kind once for all namespaces. */
  readonly allNamespaces?: boolean;
  /** Ports found open by earlier reports. A caller that polls passes the same set, so that each port is probed once. */
  readonly openPorts?: Set<string> | undefined;
  /** See `View`. No log is read. */
  readonly hidesOutput?: boolean | undefined;
  /** Knows more values to mask, such as those that a release replaces. It is given the Secrets of the pods that are quoted. */
  readonly redactor?: Redactor | undefined;
  /**
   * Gives up on requests that are slow or fail, and names them in `skipped`. Not for a caller that takes the absence of a
   * finding for a repair.
   */
  readonly isPartialUseful?: boolean | undefined;
}

interface StatsSummary {
  readonly node?: {
    readonly localVolumes?: Disk['volumes'];
    readonly fs?: FileSystem;
    readonly runtime?: { readonly imageFs?: FileSystem };
  };
}

interface Load {
  /** What cannot be checked without it. */
  readonly subject: string;
  run(signal?: AbortSignal): Promise<unknown>;
}

interface Listed {
  readonly all: readonly Persisted[];
  readonly byNamespace: ReadonlyMap<string, readonly Persisted[]>;
  readonly byName: ReadonlyMap<string, Persisted>;
}

/**
 * Resources listed as metadata only: their contents are large or confidential, and no analyser needs them.
 */
const metadataOnly: readonly string[] = ['secrets', 'configmaps'];
const metadataAccept = 'application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io,application/json';

/**
 * Loads the cluster state for the analysers, which do no I/O themselves. `settle` runs an analyser, fetches
 * the data that it requested but did not get, and repeats until nothing is missing. Requests use the caller's
 * client, so a report reveals nothing that the user may not read.
 */
export class Snapshot implements View {
  readonly nowMs: number;
  readonly hidesOutput: boolean;
  /** Why parts of the cluster could not be checked. */
  readonly skipped = new Set<string>();
  /** The errors of the requests that were given up. A refusal by RBAC is none. */
  readonly failures: unknown[] = [];
  readonly #client: ApiClient;
  readonly #options: SnapshotOptions;
  readonly #loaded = new Map<string, unknown>();
  readonly #missing = new Map<string, Load>();
  readonly #redactors = new Map<string, Promise<Redactor | undefined>>();
  readonly #podRequests = { log: 0, port: 0, disk: 0 };
  #deadlineMs: number | undefined;
  #hasResponse = false;

  constructor(client: ApiClient, options: SnapshotOptions = {}) {
    this.#client = client;
    this.#options = options;
    this.hidesOutput = options.hidesOutput === true;
    this.nowMs = client.clock.wallMs();
  }

  get isIncomplete(): boolean {
    return this.failures.length > 0;
  }

  /** Whether any list has arrived. The empty one of a kind that is not installed does not count, since it needs no store. */
  get hasResponse(): boolean {
    return this.#hasResponse;
  }

  /** @throws StatusError or ConnectionError if the API server fails */
  async settle<R>(analyse: (view: View) => R): Promise<R> {
    if (this.#options.isPartialUseful) return this.#settleInTime(analyse);
    for (;;) {
      const result = analyse(this);
      const missing = [...this.#missing];
      if (missing.length === 0) return result;
      this.#missing.clear();
      await Promise.all(missing.map(async ([key, load]) => this.#loaded.set(key, await load.run())));
    }
  }

  /** A slow request holds up only what depends on it. What is given up stays unknown to the analysers, as if it were forbidden. */
  async #settleInTime<R>(analyse: (view: View) => R): Promise<R> {
    const { clock } = this.#client;
    this.#deadlineMs ??= clock.monotonicMs() + partialReport.totalMs;
    const endMs = Math.max(this.#deadlineMs, clock.monotonicMs() + partialReport.stepMs);
    const pending = new Map<string, Promise<unknown>>();
    const failures: { readonly subject: string; readonly error: unknown }[] = [];
    const start = async (key: string, { subject, run }: Load) => {
      const limitMs = Math.max(0, endMs - clock.monotonicMs());
      const value = await within(clock, limitMs, run, 'the API did not respond in time').catch((error: unknown) => {
        failures.push({ subject, error });
      });
      this.#loaded.set(key, value);
      pending.delete(key);
    };

    for (;;) {
      const result = analyse(this);
      for (const [key, load] of this.#missing) if (!pending.has(key)) pending.set(key, start(key, load));
      this.#missing.clear();
      if (pending.size > 0) {
        const all = Promise.all(pending.values());
        await Promise.race(pending.values());
        await within(clock, partialReport.tickMs, () => all).catch(() => {}); // The others are awaited in the next round.
        continue;
      }

      const fatal = failures.find(({ error }) => error instanceof ConnectionError || hasReason(error, 'Unauthorized'));
      if (fatal !== undefined && !this.#hasResponse) throw fatal.error;

      for (const [reason, same] of Map.groupBy(failures, ({ error }) => errorMessage(error)))
        this.skipped.add(`${[...new Set(same.map(({ subject }) => subject))].join(', ')}: ${reason}`);
      this.failures.push(...failures.map(({ error }) => error));
      return result;
    }
  }

  /** Checks that the store is readable by listing Namespaces with a short timeout. A Forbidden response counts as success. */
  canRead(): Promise<boolean> {
    const signal = AbortSignal.timeout(quorumReadTimeoutMs);
    return this.#client.request({ method: 'GET', path: '/api/v1/namespaces', query: { limit: 1 }, signal }).then(
      () => true,
      (error: unknown) => hasReason(error, 'Forbidden'),
    );
  }

  list<T extends KubernetesObject>(type: ResourceType<T>, namespace?: string): readonly Persisted<T>[] | undefined {
    const listed = this.#listed(type, namespace);
    const items = namespace === undefined || !type.namespaced ? listed?.all : listed && (listed.byNamespace.get(namespace) ?? []);
    // The cast is safe, because the objects come from a list of this resource type.
    return items as readonly Persisted<T>[] | undefined;
  }

  get<T extends KubernetesObject>(
    type: ResourceType<T>,
    namespace: string | undefined,
    name: string,
  ): Persisted<T> | null | undefined {
    const listed = this.#listed(type, namespace);
    const found = listed?.byName.get(`${type.namespaced ? namespace : ''}/${name}`);
    // The cast is safe, because the object comes from a list of this resource type.
    return listed && ((found as Persisted<T> | undefined) ?? null);
  }

  log(pod: Persisted<Pod>, container: string, previous: boolean, sinceTime?: string): readonly string[] | undefined {
    if (this.hidesOutput) return undefined;
    return this.#need(`log ${pod.metadata.uid} ${container} ${previous} ${sinceTime}`, 'logs', async () => {
      if (this.#podRequests.log++ >= podRequestsMax) return undefined;
      // Ignore a failure to read the log: the finding is still valid, and suggests the command that shows the log.
      const text = await readLogTail(this.#client, pod, { container, previous, sinceTime }).catch(() => undefined);
      if (text === undefined) return undefined;
      const redactor = await this.#redactorOf(pod);
      return redactor && linesOf(redactor.log(text));
    });
  }

  endedLogs(template: PodLike, labelSelector: string, isFresh: boolean): readonly ContainerLog[] | undefined {
    if (this.hidesOutput) return undefined;
    const { namespace } = template.metadata;
    return this.#need(`ended logs ${namespace} ${labelSelector}`, 'logs', async () => {
      if (this.#podRequests.log++ >= podRequestsMax) return undefined;
      // Ignore a failure, as for the log of a pod that exists.
      const logs = await readEndedLogs(this.#client, namespace, labelSelector, isFresh).catch(() => undefined);
      const redactor = logs && (await this.#redactorOf(template));
      return redactor && logs?.map(({ pod, container, text }) => ({ pod, container, lines: linesOf(redactor.log(text)) }));
    });
  }

  mask(pod: PodLike, text: string): string | undefined {
    return this.#need(secretsKey(pod), 'logs', () => this.#redactorOf(pod))?.log(text);
  }

  /** @returns undefined if one of the pod's Secrets cannot be read. Its output is then not quoted, since it cannot be masked. */
  #redactorOf(pod: PodLike): Promise<Redactor | undefined> {
    const redactor = this.#redactors.get(secretsKey(pod)) ?? this.#loadRedactor(pod);
    this.#redactors.set(secretsKey(pod), redactor);
    return redactor;
  }

  async #loadRedactor(pod: PodLike): Promise<Redactor | undefined> {
    const { namespace } = pod.metadata;
    const read = (name: string) => this.#client.resource(resourceTypes.secrets).get(name, { namespace }).catch(ignoreNotFound);
    const redactor = this.#options.redactor ?? new Redactor();
    try {
      for (const secret of await Promise.all(secretNamesOf(pod).map(read))) redactor.addSecret(secret);
      return redactor;
    } catch (error) {
      const reason = hasReason(error, 'Forbidden') ? 'you may not read those' : errorMessage(error);
      this.skipped.add(`the output of pods in namespace ${namespace}, which could contain values of their Secrets: ${reason}`);
      return undefined;
    }
  }

  listens({ metadata }: Persisted<Pod>, port: number): boolean | undefined {
    const key = `port ${metadata.uid} ${port}`;
    const { openPorts } = this.#options;
    if (openPorts?.has(key)) return true;
    return this.#need(key, 'ports', async () => {
      if (this.#podRequests.port++ >= podRequestsMax) return undefined;
      // A TLS handshake shows whether the port is open without sending a plain-text server a request that it would act on.
      const path = `/api/v1/namespaces/${metadata.namespace}/pods/https:${metadata.name}:${port}/proxy/`;
      const isOpen = await this.#client
        .requestText({ method: 'GET', path, signal: AbortSignal.timeout(podRequestTimeoutMs) })
        .then(() => true, portStateOf);
      if (openPorts !== undefined && openPorts.size >= openPortsMax) openPorts.clear();
      if (isOpen === true) openPorts?.add(key);
      return isOpen;
    });
  }

  disk({ metadata }: Persisted<Node>): Disk | undefined {
    return this.#need(`disk ${metadata.name}`, 'disks', async () => {
      if (this.#podRequests.disk++ >= podRequestsMax) return undefined;
      const path = `/api/v1/nodes/${metadata.name}/proxy/stats/summary`;
      // Ignore errors. If the user may not access nodes/proxy, the node's DiskPressure condition is still
      // checked, and an unreachable kubelet is reported separately.
      const summary = await this.#client
        .request<StatsSummary>({ method: 'GET', path, signal: AbortSignal.timeout(diskTimeoutMs) })
        .catch(() => undefined);
      const { fs, runtime, localVolumes } = summary?.node ?? {};
      return fs && { ...fs, images: runtime?.imageFs, volumes: localVolumes };
    });
  }

  seesRenewal(namespaces: readonly string[]): boolean | undefined {
    const leases = this.#client.resource(resourceTypes.leases);
    const renewTimes = async () => {
      const lists = await Promise.all(namespaces.map((namespace) => leases.list({ namespace })));
      return lists.flatMap(({ items }) => items.map(({ spec }) => spec?.renewTime)).join();
    };
    return this.#need(`renewal ${namespaces}`, 'heartbeats', async () => {
      const before = await renewTimes();
      for (let poll = 0; poll < leaseWatch.polls; poll++) {
        await sleep(this.#client.clock, leaseWatch.intervalMs);
        if ((await renewTimes()) !== before) return true;
      }
      return false;
    });
  }

  loadedImages(): readonly string[] | undefined {
    return this.#need('loaded images', 'loaded images', async () => {
      const { name, namespace } = imageCatalogKey;
      try {
        const { data } = await this.#client.resource(resourceTypes.configMaps).get(name, { namespace });
        return parseImageCatalog(data).images.map((image) => image.name);
      } catch (error) {
        if (hasReason(error, 'NotFound')) return [];
        if (hasReason(error, 'Forbidden')) return undefined;
        throw error;
      }
    });
  }

  deviceDiagnosis(): Diagnose | undefined {
    return this.#need('device diagnosis', 'devices', async () => (await import('@flotilla/scheduling/diagnose')).loadDiagnosis());
  }

  #need<T>(key: string, subject: string, run: (signal?: AbortSignal) => Promise<T | undefined>): T | undefined {
    if (!this.#loaded.has(key)) this.#missing.set(key, { subject, run });
    // The cast is safe, because the value under this key is the result of `run`.
    return this.#loaded.get(key) as T | undefined;
  }

  #listed<T extends KubernetesObject>(type: ResourceType<T>, namespace: string | undefined): Listed | undefined {
    const path = resourcePath(type, this.#options.allNamespaces === true ? undefined : namespace);
    return this.#need(path, type.plural, async (signal) => {
      try {
        const headers = metadataOnly.includes(type.plural) ? { accept: metadataAccept } : {};
        const { items } = await this.#client.request<{ readonly items: readonly Persisted[] }>({
          method: 'GET',
          path,
          headers,
          signal,
        });
        this.#hasResponse = true;
        return index(items.map((item) => ({ ...item, apiVersion: apiVersionOf(type), kind: type.kind })));
      } catch (error) {
        if (hasReason(error, 'NotFound')) return index([]); // The resource's CRD is not installed, so there are no objects.
        if (!(error instanceof StatusError) || error.status.code !== 403) throw error;
        const isOfAddons = type.plural === 'services' && namespace === gatewayAddon.namespace;
        this.skipped.add(`${isOfAddons ? 'the gateway and cluster DNS: ' : ''}${error.message}`);
        return undefined;
      }
    });
  }
}

function linesOf(log: string): readonly string[] {
  return log
    .split(/[\r\n]+/)
    .filter((line) => line.trim() !== '')
    .slice(-logTailLines[0]);
}

function secretsKey(pod: PodLike): string {
  return `secrets ${pod.metadata.namespace} ${secretNamesOf(pod)}`;
}

function index(all: readonly Persisted[]): Listed {
  const byNamespace = new Map<string, Persisted[]>();
  const byName = new Map<string, Persisted>();
  for (const item of all) {
    const { namespace = '', name } = item.metadata;
    const neighbours = byNamespace.get(namespace) ?? [];
    neighbours.push(item);
    byNamespace.set(namespace, neighbours);
    byName.set(`${namespace}/${name}`, item);
  }
  return { all, byNamespace, byName };
}

/**
 * Infers from a pod proxy error whether the port is open: true for a TLS error or a reset, false for a
 * refused connection, and otherwise undefined.
 */
function portStateOf(error: unknown): boolean | undefined {
  if (!(error instanceof StatusError)) return undefined;
  if (/connection refused|ECONNREFUSED/i.test(error.message)) return false;
  return /\b(tls|ssl)\b|wrong version|HTTPS client|EPROTO|reset|hang up/i.test(error.message) ? true : undefined;
}
