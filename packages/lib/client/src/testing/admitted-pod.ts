import type { Container, PodSpec, Toleration, Volume } from '@flotilla/api';

const tokenVolume: Volume = {
  name: 'kube-api-access-t0k3n',
  projected: {
    defaultMode: 0o644,
    sources: [
      { serviceAccountToken: { path: 'token', expirationSeconds: 3_607 } },
      { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
      { downwardAPI: { items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }] } },
    ],
  },
};
const tokenMount = { name: tokenVolume.name, readOnly: true, mountPath: '/var/run/secrets/kubernetes.io/serviceaccount' };

const defaultTolerations: readonly Toleration[] = ['not-ready', 'unreachable'].map((name) => ({
  key: `node.kubernetes.io/${name}`,
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 300,
}));

/** Adds what admission gives every pod: its service account, its token volume and the default tolerations. */
export function admittedPodSpec(spec: PodSpec): PodSpec {
  const own = spec.tolerations ?? [];
  const isReplaced = ({ key }: Toleration) =>
    own.some((one) => (!one.key || one.key === key) && (!one.effect || one.effect === 'NoExecute'));
  const tolerations = [...own, ...defaultTolerations.filter((one) => !isReplaced(one))];
  return { serviceAccountName: 'default', ...withToken(spec), tolerations };
}

function withToken(spec: PodSpec): PodSpec {
  const { volumes = [], containers, initContainers, automountServiceAccountToken = true } = spec;
  if (!automountServiceAccountToken || volumes.some(({ name }) => name === tokenVolume.name)) return spec;

  const mount = (container: Container) => ({ ...container, volumeMounts: [...(container.volumeMounts ?? []), tokenMount] });
  return {
    ...spec,
    volumes: [...volumes, tokenVolume],
    containers: containers.map(mount),
    ...(initContainers && { initContainers: initContainers.map(mount) }),
  };
}
