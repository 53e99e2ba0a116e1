import { type Container, claimNameOf, isMirror, type PersistentVolume, type Pod } from '@flotilla/api';

export type PodReferencedResource = 'secrets' | 'configmaps' | 'persistentvolumeclaims' | 'serviceaccounts' | 'resourceclaims';

type Add = (resource: PodReferencedResource, name: string | undefined) => void;

/**
 * The objects that a pod entitles its node to read. A mirror pod grants nothing, because the node
 * itself writes it.
 */
export function grantsOfPod(pod: Pod): readonly string[] {
  return isMirror(pod) ? [] : referencesOfPod(pod);
}

/** The objects that a pod references, as `secrets/namespace/name`. */
export function referencesOfPod(pod: Pod): readonly string[] {
  const namespace = pod.metadata?.namespace ?? '';
  const found = new Set<string>();
  const add: Add = (resource, name) => {
    if (name !== undefined && name !== '') found.add(`${resource}/${namespace}/${name}`);
  };
  const { spec } = pod;
  add('serviceaccounts', spec?.serviceAccountName);
  for (const secret of spec?.imagePullSecrets ?? []) add('secrets', secret.name);
  addVolumes(pod, add);
  const claims = new Map(
    (pod.status?.resourceClaimStatuses ?? []).map(({ name, resourceClaimName }) => [name, resourceClaimName]),
  );
  for (const claim of spec?.resourceClaims ?? []) add('resourceclaims', claim.resourceClaimName ?? claims.get(claim.name));
  add('resourceclaims', pod.status?.extendedResourceClaimStatus?.resourceClaimName);
  for (const container of [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])]) addEnvironment(container, add);
  // The cast is safe, because an ephemeral container has all the fields of a container.
  for (const container of (spec?.ephemeralContainers ?? []) as readonly Container[]) addEnvironment(container, add);
  return [...found];
}

/**
 * The Secrets that a node needs to mount a volume, as `secrets/namespace/name`. A CSI driver's
 * controller Secrets are not among them.
 */
export function secretsOfVolume({ spec }: PersistentVolume): readonly string[] {
  const { azureFile, cephfs, cinder, csi, flexVolume, iscsi, rbd, scaleIO, storageos } = spec ?? {};
  const qualified = [
    csi?.nodeStageSecretRef,
    csi?.nodePublishSecretRef,
    csi?.nodeExpandSecretRef,
    cinder?.secretRef,
    storageos?.secretRef,
  ];
  // In these volume sources, the Secret's namespace defaults to the namespace of the bound PVC.
  const defaulted = [
    { name: azureFile?.secretName, namespace: azureFile?.secretNamespace },
    ...[cephfs, flexVolume, iscsi, rbd, scaleIO].map((source) => source?.secretRef),
  ].map((secret) => ({ name: secret?.name, namespace: secret?.namespace || spec?.claimRef?.namespace }));
  return [...qualified, ...defaulted].flatMap((secret) =>
    secret?.name ? `secrets/${secret.namespace ?? ''}/${secret.name}` : [],
  );
}

function addVolumes(pod: Pod, add: Add): void {
  for (const volume of pod.spec?.volumes ?? []) {
    add('secrets', volume.secret?.secretName);
    add('configmaps', volume.configMap?.name);
    add('persistentvolumeclaims', claimNameOf(pod, volume));
    for (const source of volume.projected?.sources ?? []) {
      add('secrets', source.secret?.name);
      add('configmaps', source.configMap?.name);
    }
    add('secrets', volume.azureFile?.secretName);
    const { csi, cephfs, cinder, flexVolume, iscsi, rbd, scaleIO, storageos } = volume;
    add('secrets', csi?.nodePublishSecretRef?.name);
    for (const source of [cephfs, cinder, flexVolume, iscsi, rbd, scaleIO, storageos]) add('secrets', source?.secretRef?.name);
  }
}

function addEnvironment(container: Container, add: Add): void {
  for (const { valueFrom } of container.env ?? []) {
    add('secrets', valueFrom?.secretKeyRef?.name);
    add('configmaps', valueFrom?.configMapKeyRef?.name);
  }
  for (const { secretRef, configMapRef } of container.envFrom ?? []) {
    add('secrets', secretRef?.name);
    add('configmaps', configMapRef?.name);
  }
}
