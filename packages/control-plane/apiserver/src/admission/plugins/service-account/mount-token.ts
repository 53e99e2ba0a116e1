import type { Draft, PodSpec, Volume } from '@flotilla/api';
import { rootCaConfigMapName } from '@flotilla/api/internal/root-ca.js';

const tokenPath = '/var/run/secrets/kubernetes.io/serviceaccount';
export const tokenVolumePrefix = 'kube-api-access-';
/**
 * One hour plus 7 s. The odd value marks tokens of this injected volume, whose expiration the API
 * server may extend.
 */
const tokenSeconds = 3_607;

/** Returns the projected volume with the token, the API server's CA bundle and the namespace. */
function tokenVolume(name: string): Draft<Volume> {
  return {
    name,
    projected: {
      defaultMode: 0o644,
      sources: [
        { serviceAccountToken: { path: 'token', expirationSeconds: tokenSeconds } },
        { configMap: { name: rootCaConfigMapName, items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
        {
          downwardAPI: {
            items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }],
          },
        },
      ],
    },
  };
}

/** Mounts the token into every container that has no mount at the token path. */
export function mountToken(spec: Draft<PodSpec>, newName: () => string): void {
  const volumes = spec.volumes ?? [];
  const existing = volumes.find(({ name = '' }) => name.startsWith(tokenVolumePrefix))?.name;
  const without = [...(spec.initContainers ?? []), ...(spec.containers ?? [])].filter(
    ({ volumeMounts = [] }) => !volumeMounts.some(({ mountPath }) => mountPath === tokenPath),
  );
  if (without.length === 0) return;
  const name = existing ?? newName();
  for (const container of without) {
    container.volumeMounts = [...(container.volumeMounts ?? []), { name, readOnly: true, mountPath: tokenPath }];
  }
  if (existing === undefined) spec.volumes = [...volumes, tokenVolume(name)];
}
