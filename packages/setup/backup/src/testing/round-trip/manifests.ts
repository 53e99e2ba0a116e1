import type { Random } from '@flotilla/base';

/** Version 2 changes the value of each key `level`, and lacks each key `removed`. */
export type Version = 1 | 2;

export const keysOf = (version: Version) => (version === 1 ? { level: 'info', removed: 'yes' } : { level: 'debug' });

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels: object };
}

/** What one tool deploys. Each object has the name `name`, and every kind is in about three of four applications. */
export function application(name: string, namespace: string, random: Random): (version: Version) => readonly Manifest[] {
  const kinds = new Set(objectsOf(name, namespace, 1, false).flatMap(({ kind }) => (random.next() < 0.75 ? kind : [])));
  const namesVolume = random.next() < 0.5;
  return (version) =>
    objectsOf(name, namespace, version, namesVolume).filter(({ kind }) => kinds.has(kind) || alwaysPresent.includes(kind));
}

const alwaysPresent = ['ConfigMap', 'ServiceAccount', 'Deployment', 'Job', 'PersistentVolumeClaim'];

/** The volume of an application's claim. Backups do not have its data. */
export function retainedVolume(name: string, namespace: string): object {
  const spec = {
    capacity: { storage: '1Mi' },
    accessModes: ['ReadWriteOnce'],
    persistentVolumeReclaimPolicy: 'Retain',
    storageClassName: `${namespace}-${name}`,
    hostPath: { path: `/srv/${namespace}/${name}` },
  };
  return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: `${namespace}-${name}` }, spec };
}

function objectsOf(name: string, namespace: string, version: Version, namesVolume: boolean): readonly Manifest[] {
  const keys = keysOf(version);
  const object = (type: string, fields: object, metadata = {}): Manifest => {
    const [apiVersion = '', kind = ''] = type.split(/\/(?=[A-Z])/);
    return { apiVersion, kind, metadata: { name, labels: keys, ...metadata }, ...fields };
  };

  const env = Object.entries(keys).map(([key, value]) => ({ name: key, value }));
  const podSpec = { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image: 'app:1' }] };
  const workload = (role: string) => ({
    selector: { matchLabels: { app: name, role } },
    template: {
      metadata: { labels: { app: name, role } },
      spec: { ...podSpec, containers: [{ name: 'main', image: 'app:1', env }] },
    },
  });
  const job = { backoffLimit: 0, template: { spec: { ...podSpec, restartPolicy: 'Never' } } };
  const ports = [{ name: 'http', port: 80 }, ...env.slice(1).map((key) => ({ name: key.name, port: 81 }))];
  const backend = { service: { name, port: { name: 'http' } } };
  const claim = {
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '1Mi' } },
    storageClassName: `${namespace}-${name}`,
    volumeName: namesVolume ? `${namespace}-${name}` : undefined,
  };

  return [
    object('v1/ServiceAccount', { imagePullSecrets: [{ name }] }),
    object('v1/ConfigMap', { data: keys }),
    object('v1/Secret', { data: Object.fromEntries(env.map((key) => [key.name, btoa(key.value)])) }),
    object('v1/PersistentVolumeClaim', { spec: claim }),
    object('v1/Service', { spec: { type: 'NodePort', selector: { app: name }, ports } }),
    object('v1/Pod', { spec: podSpec }),
    object('apps/v1/Deployment', { spec: workload('web') }),
    object('apps/v1/StatefulSet', { spec: { serviceName: name, ...workload('db') } }),
    object('apps/v1/DaemonSet', { spec: workload('agent') }),
    object('batch/v1/Job', { spec: job }),
    object('batch/v1/CronJob', { spec: { schedule: `${version} 0 29 2 *`, jobTemplate: { spec: job } } }),
    object('autoscaling/v2/HorizontalPodAutoscaler', {
      spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name }, maxReplicas: version + 2 },
    }),
    object('policy/v1/PodDisruptionBudget', { spec: { maxUnavailable: version, selector: workload('web').selector } }),
    object('networking.k8s.io/v1/Ingress', { spec: { defaultBackend: backend } }),
    object('networking.k8s.io/v1/NetworkPolicy', { spec: { podSelector: { matchLabels: keys } } }),
    object('rbac.authorization.k8s.io/v1/Role', { rules: [{ apiGroups: [''], resources: Object.keys(keys), verbs: ['get'] }] }),
    object('rbac.authorization.k8s.io/v1/RoleBinding', {
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name },
      subjects: [{ kind: 'ServiceAccount', name, namespace }],
    }),
    object('example.com/v1/Database', { spec: keys }, { finalizers: ['example.com/declared'] }),
  ];
}
