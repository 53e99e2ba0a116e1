import {
  type CSIDriver,
  claimNameOf,
  type KubernetesObject,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type Volume,
} from '@flotilla/api';
import type { Authorizer } from '../../../auth/authorizers/authorizer.js';
import type { AdmissionReads, AdmissionRequest } from '../../admission.js';
import { admissionDenied } from '../rejection.js';

const claims = { group: '', plural: 'persistentvolumeclaims' } as const;
const volumes = { group: '', plural: 'persistentvolumes' } as const;
const drivers = { group: 'storage.k8s.io', plural: 'csidrivers' } as const;

/** The CSI drivers that Kubernetes' kubelet uses for in-tree volume sources. */
const migratedDrivers: ReadonlyMap<string, string> = new Map([
  ['awsElasticBlockStore', 'ebs.csi.aws.com'],
  ['azureDisk', 'disk.csi.azure.com'],
  ['azureFile', 'file.csi.azure.com'],
  ['cinder', 'cinder.csi.openstack.org'],
  ['gcePersistentDisk', 'pd.csi.storage.gke.io'],
  ['portworxVolume', 'pxd.portworx.com'],
  ['vsphereVolume', 'csi.vsphere.vmware.com'],
]);

interface AudienceCheck {
  readonly pod: Pod;
  readonly audiences: readonly string[];
  readonly reads: AdmissionReads;
  readonly authorizer: Authorizer;
}

/**
 * A node gets a token only for an audience that the pod projects, that the CSI driver of one of its
 * volumes requests, or that a role grants. The empty audience is the API server's.
 */
export async function checkAudience(
  request: AdmissionRequest,
  { pod, audiences, reads, authorizer }: AudienceCheck,
): Promise<void> {
  if (audiences.length > 1) throw admissionDenied(request, 'node may only request 0 or 1 audiences');
  const [audience = ''] = audiences;
  if (await usesAudience(pod, audience, reads)) return;
  const { user, namespace, name } = request;
  const { verdict } = await authorizer.authorize({
    user,
    verb: 'request-serviceaccounts-token-audience',
    apiGroup: '',
    apiVersion: 'v1',
    resource: audience,
    subresource: '',
    namespace,
    name,
    isResourceRequest: true,
    path: '',
    fieldSelector: '',
  });
  if (verdict === 'allow') return;
  throw admissionDenied(
    request,
    `audience ${JSON.stringify(audience)} not found in pod spec volume, ${user.username} is not authorized to request tokens for this audience`,
  );
}

async function usesAudience(pod: Pod, audience: string, reads: AdmissionReads): Promise<boolean> {
  const podVolumes = pod.spec.volumes ?? [];
  const projected = podVolumes.flatMap((volume) => volume.projected?.sources ?? []);
  if (projected.some(({ serviceAccountToken: token }) => token !== undefined && (token.audience ?? '') === audience)) return true;
  for (const volume of podVolumes) {
    const driver = await read<CSIDriver>(reads, drivers, '', await driverOf(pod, volume, reads));
    if (driver?.spec.tokenRequests?.some((token) => (token.audience ?? '') === audience) === true) return true;
  }
  return false;
}

async function driverOf(pod: Pod, volume: Volume, reads: AdmissionReads): Promise<string | undefined> {
  const claim = await read<PersistentVolumeClaim>(reads, claims, pod.metadata.namespace ?? '', claimNameOf(pod, volume));
  const bound = await read<PersistentVolume>(reads, volumes, '', claim?.spec?.volumeName);
  const source = bound?.spec ?? volume;
  return source.csi?.driver ?? [...migratedDrivers].find(([field]) => field in source)?.[1];
}

async function read<T extends KubernetesObject>(
  reads: AdmissionReads,
  resource: Parameters<AdmissionReads['cached']>[0],
  namespace: string,
  name = '',
): Promise<T | undefined> {
  if (name === '') return undefined;
  const found = (await reads.cached(resource)).get(namespace, name) ?? (await reads.live(resource, namespace, name));
  return found as T | undefined; // The cast is unchecked: the caller must pass the type of the resource.
}
