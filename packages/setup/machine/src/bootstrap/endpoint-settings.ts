import type { Node } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { type ClusterSettings, keepsCidrs } from '@flotilla/cluster';
import { allowNodesToJoin, downloadSettings, uploadSettings } from './publish-cluster-config.js';

/** The settings that machines adopt with a revision of the API endpoint. */
export type EndpointSettings = Pick<ClusterSettings, 'controlPlaneEndpoint' | 'virtualIp' | 'certSANs' | 'endpointRevision'> &
  Partial<Pick<ClusterSettings, 'podSubnet' | 'serviceSubnet'>>;

/** On a Node: the revision of the endpoint that its machine runs with. */
export const revisionAnnotation = 'flotilla.local/endpoint-revision';

export function adoptedRevision({ metadata }: Node): number {
  return Number(metadata.annotations?.[revisionAnnotation] ?? 0);
}

/** The time is part of a revision, so that two machines that cannot reach each other do not choose the same one. */
export function nextRevision({ endpointRevision = 0 }: EndpointSettings, nowMs: number): number {
  return Math.max(endpointRevision + 1, Math.floor(nowMs));
}

export function withEndpoint({ virtualIp: _, ...settings }: ClusterSettings, endpoint: EndpointSettings): ClusterSettings {
  const { controlPlaneEndpoint, virtualIp, certSANs, endpointRevision = 0 } = endpoint;
  // A machine that has missed the addition of IPv6 must not undo it with a later revision.
  const { podSubnet = '', serviceSubnet = '' } = endpoint;
  const cidrs = keepsCidrs(settings.podSubnet, podSubnet) && { podSubnet, serviceSubnet };
  return {
    ...settings,
    ...cidrs,
    controlPlaneEndpoint,
    certSANs,
    endpointRevision,
    ...(virtualIp !== undefined && { virtualIp }),
  };
}

/** For a repeated `init`, whose flags cannot express what a change of the endpoint has left. */
export function keepChangedEndpoint(settings: ClusterSettings, before: ClusterSettings | undefined): ClusterSettings {
  if (before?.endpointRevision === undefined || before.controlPlaneEndpoint !== settings.controlPlaneEndpoint) return settings;
  return withEndpoint(settings, { ...before, certSANs: [...new Set([...before.certSANs, ...settings.certSANs])] });
}

/** Stores an endpoint in `cluster-info` and `kubeadm-config`, unless they have a later one. */
export async function publishEndpoint(client: ApiClient, pki: string, endpoint: EndpointSettings): Promise<void> {
  const current = await downloadSettings(client);
  if ((current.endpointRevision ?? 0) >= (endpoint.endpointRevision ?? 0)) return;
  const settings = withEndpoint(current, endpoint);
  await allowNodesToJoin(client, settings, pki);
  await uploadSettings(client, settings);
}
