import {
  acmeNames,
  composeFileNames,
  composeNames,
  hasReason,
  ignoreNotFound,
  isFileClaim,
  isLocalDirectory,
  type KubernetesObject,
  type Node,
  type ResourceNames,
  readJson,
  resourceTypes,
  writtenVersionsOf,
} from '@flotilla/api';
import { ConfigError, inBatches } from '@flotilla/base';
import { type ApiClient, portsHeldOnNodes } from '@flotilla/client';
import { belongsTo, ignoreForbidden } from '@flotilla/records';
import { architectureOf, clusterImages, unlessHidden } from '@flotilla/release-images';
import type { Facts as ComposeFacts, Memory as ComposeMemory } from '../translate/facts.ts';
import { memoryKey, memoryName } from '../translate/translate.ts';
import { isUnfinishedCopy, sentAtAnnotation } from './copy-data.ts';

export interface ClusterFacts
  extends Pick<ComposeFacts, 'memory' | 'live' | 'claims' | 'issuesCertificates' | 'gatewayPorts' | 'architecture' | 'oldNodes'> {
  /** The kinds that the user may not list, and that `live` therefore lacks. */
  readonly hidden: readonly string[];
  /** False only if the nodes could be listed, and none has what a Compose service needs. */
  readonly mayRunServices: boolean;
}

/** @throws ConfigError if the user may not use the namespace */
export async function readClusterFacts(
  client: ApiClient,
  namespace: string,
  application: string,
  signal: AbortSignal,
): Promise<ClusterFacts> {
  const configMaps = client.resource(resourceTypes.configMaps);
  const { cronJobs, services, networkPolicies, ingresses, secrets } = resourceTypes;
  const comparedTypes = [cronJobs, services, networkPolicies, ingresses, secrets];
  const listCompared = (type: ResourceNames) => {
    // Not the records of releases, which are large.
    const parts = type.kind === 'Secret' ? [{ fieldSelector: 'type=Opaque' }, { fieldSelector: 'type=kubernetes.io/tls' }] : [{}];
    return Promise.all(parts.map((part) => client.resource(type).list({ namespace, signal, ...part }))).then(
      (lists) => ({ items: lists.flatMap(({ items }) => items) }),
      ignoreForbidden,
    );
  };
  const [stored, claims, deployments, jobs, compared, nodes, issuesCertificates, gatewayPorts] = await Promise.all([
    configMaps.get(memoryName(application), { namespace, signal }).catch(ignoreNotFound),
    client.resource(resourceTypes.persistentVolumeClaims).list({ namespace, signal }),
    client.resource(resourceTypes.deployments).list({ namespace, signal }),
    client.resource(resourceTypes.jobs).list({ namespace, signal }),
    Promise.all(comparedTypes.map(listCompared)),
    clusterImages(client, signal).nodes(),
    configMaps.get(acmeNames.settings, { namespace: acmeNames.namespace, signal }).then(
      ({ data }) => data?.['acceptTerms'] === 'true',
      // Who may not see the setting asks for a certificate: without an issuer, the site is still served over HTTP.
      (error: unknown) => hasReason(error, 'Forbidden') || (ignoreNotFound(error) ?? false),
    ),
    client
      .resource(services)
      .get('gateway', { namespace: 'kube-system', signal })
      .then(portsHeldOnNodes, (error: unknown) => (hasReason(error, 'NotFound') ? [] : ignoreForbidden(error))),
  ]).catch((error: unknown) => {
    if (!hasReason(error, 'Forbidden')) throw error;
    throw new ConfigError(`you may not release into the namespace ${namespace}; name yours with -n`, { cause: error });
  });

  const { value } = readJson(stored?.data?.[memoryKey] ?? '{}');
  if (typeof value !== 'object' || value === null)
    throw new ConfigError(
      `the ConfigMap ${namespace}/${memoryName(application)} is not as a release has left it; delete it, and pass all flags again`,
    );
  const memory: ComposeMemory = value;

  const able = nodes?.filter(({ metadata }) => metadata.labels?.[composeNames.nodeLabel] === 'true');
  const old = able?.filter(({ metadata }) => metadata.labels?.[composeFileNames.nodeLabel] !== 'true') ?? [];
  const complete = claims.items.filter((claim) => !isUnfinishedCopy(claim));
  const described = await inBatches(complete, async (claim) => {
    const { metadata, spec } = claim;
    const isOwn = belongsTo(claim, { name: application, namespace });
    const size = String(spec.resources?.requests?.['storage'] ?? 0);
    // The timestamp is rounded down to a second.
    const filledMs = Date.parse(metadata.annotations?.[sentAtAnnotation] ?? '') || Date.parse(metadata.creationTimestamp) + 1_000;
    const ofFile = isFileClaim(claim) && { written: writtenVersionsOf(claim) };
    return [
      metadata.name,
      { isOwn, size, filledMs, ...ofFile, node: await nodeOfVolume(client, spec.volumeName, signal) },
    ] as const;
  });
  return {
    memory,
    live: [deployments, jobs, ...compared].flatMap((list): readonly KubernetesObject[] => list?.items ?? []),
    hidden: comparedTypes.filter((_, index) => compared[index] === undefined).map(({ plural }) => plural),
    claims: Object.fromEntries(described),
    issuesCertificates,
    gatewayPorts,
    architecture: chooseArchitecture(able ?? [], memory.architecture),
    mayRunServices: able?.length !== 0,
    oldNodes: {
      // A volume names its node by either.
      names: old.flatMap(({ metadata: { name, labels } }) =>
        [name, labels?.['kubernetes.io/hostname']].filter((one) => one !== undefined),
      ),
      areAll: old.length > 0 && old.length === able?.length,
    },
  };
}

/** @returns undefined unless the volume is a directory of a node, and the user may read it */
async function nodeOfVolume(client: ApiClient, name: string | undefined, signal: AbortSignal): Promise<string | undefined> {
  const volume = name ? await unlessHidden(client.resource(resourceTypes.persistentVolumes).get(name, { signal })) : undefined;
  const [term] =
    volume !== undefined && isLocalDirectory(volume) ? (volume.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? []) : [];
  return (term?.matchExpressions ?? term?.matchFields)?.[0]?.values?.[0];
}

/** That of most nodes. The earlier choice stays while a node has it, because claims tie pods to their nodes. */
function chooseArchitecture(nodes: readonly Node[], earlier: string | undefined): string | undefined {
  const open = nodes.filter(({ spec }) => !spec?.taints?.some(({ key }) => key.startsWith('node-role.kubernetes.io/')));
  const groups = Map.groupBy(open.length > 0 ? open : nodes, architectureOf);
  if (groups.size === 0 || (earlier !== undefined && groups.has(earlier))) return earlier;
  return [...groups].sort(([, a], [, b]) => b.length - a.length)[0]?.[0];
}
