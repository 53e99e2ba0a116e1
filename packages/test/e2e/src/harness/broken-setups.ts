/** A common mistake, and the first line that `flotilla why` must print for it. */
export interface BrokenSetup {
  /** The arguments of `flotilla why`. */
  readonly ask: string;
  readonly cause: RegExp;
  readonly objects?: readonly object[];
  /** If true, the test runs the fix command that `flotilla why` prints, and expects the problem to disappear. */
  readonly isFixable?: true;
}

export const loadedImage = '127.0.0.1:1/loaded:latest';
const gatewayApi = 'gateway.networking.k8s.io';

function object(apiVersion: string, kind: string, id: string, rest: object, labels?: object): object {
  const [name, namespace] = id.split('.');
  return { apiVersion, kind, metadata: { name, namespace, labels }, ...rest };
}

const podSpec = (container: object = {}, spec: object = {}) => ({
  terminationGracePeriodSeconds: 1,
  containers: [{ name: 'c', image: 'flotilla/pause', ...container }],
  ...spec,
});
const pod = (id: string, container?: object, spec?: object) =>
  object('v1', 'Pod', id, { spec: podSpec(container, spec) }, { app: id.split('.')[0] });
const shell = (script: string) => ({ command: ['sh', '-c', script] });
const node = (script: string) => ({ image: 'flotilla/hello', command: ['node', '-e', script] });
const namespace = (name: string, labels?: object) => object('v1', 'Namespace', name, {}, labels);
const service = (id: string, app: string, targetPort: string | number = 8080) =>
  object('v1', 'Service', id, { spec: { selector: { app }, ports: [{ port: 80, targetPort }] } });
const claim = (id: string, storageClassName: string) =>
  object('v1', 'PersistentVolumeClaim', id, {
    spec: { storageClassName, accessModes: ['ReadWriteMany'], resources: { requests: { storage: '1Gi' } } },
  });
const mounts = (volume: object) =>
  [{ volumeMounts: [{ name: 'v', mountPath: '/v' }] }, { volumes: [{ name: 'v', ...volume }] }] as const;
const job = (container: object, spec: object = {}) => ({
  spec: { ...spec, template: { spec: podSpec(container, { restartPolicy: 'Never' }) } },
});
const policy = (id: string, app: string, spec: object) =>
  object('networking.k8s.io/v1', 'NetworkPolicy', id, { spec: { podSelector: { matchLabels: { app } }, ...spec } });
const autoscaler = (id: string, name: string) =>
  object('autoscaling/v2', 'HorizontalPodAutoscaler', id, {
    spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name } },
  });

function workload(kind: string, id: string, template: object = podSpec(), spec: object = {}): object {
  const labels = { app: id.split('.')[0] };
  return object('apps/v1', kind, id, {
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: template }, ...spec },
  });
}

function ingress(id: string, name: string, number = 80, spec: object = {}): object {
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number } } } }];
  return object('networking.k8s.io/v1', 'Ingress', id, {
    spec: { rules: [{ host: `${id}.localhost`, http: { paths } }], ...spec },
  });
}

/** Stand-ins for the Gateway API's CRDs, which users install themselves. */
export const gatewayDefinitions: readonly object[] = ['Gateway', 'HTTPRoute'].map((kind) => {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${gatewayApi}`, annotations: { 'api-approved.kubernetes.io': 'unapproved' } },
    spec: {
      group: gatewayApi,
      scope: 'Namespaced',
      names: { kind, plural },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  };
});

/** The objects that must exist before pods are created. */
export const guards: readonly object[] = [
  ...['quota', 'hooked', 'stuck'].map((name) => namespace(name)),
  namespace('strict', { 'pod-security.kubernetes.io/enforce': 'restricted' }),
  object('v1', 'ResourceQuota', 'small.quota', { spec: { hard: { 'requests.memory': '100Mi' } } }),
  { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'held', namespace: 'stuck', finalizers: ['example.com/backup'] } },
  object('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', 'gone', {
    webhooks: [
      {
        name: 'check.example.com',
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
        clientConfig: { service: { namespace: 'default', name: 'checker' } },
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'hooked' } },
        rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
      },
    ],
  }),
];

const memory = (amount: string) => podSpec({ resources: { requests: { memory: amount } } });
const probe = { periodSeconds: 1, failureThreshold: 1 };
const toDns = { ports: [{ port: 53, protocol: 'UDP' }] };

/**
 * The misconfigurations that `flotilla why` must diagnose. They require the example application, and that the
 * namespace "stuck" is being deleted.
 */
export const brokenSetups: readonly BrokenSetup[] = [
  // Scheduling failures.
  {
    ask: 'big',
    cause: /^Pod big requests 6400 cpu, but the largest node has \d+m? /,
    objects: [pod('big', { resources: { requests: { cpu: '6400' } } })],
  },
  {
    ask: 'picky',
    cause: /^No node matches the nodeSelector kubernetes.io\/os=linx .*did you mean "kubernetes.io\/os=linux"/,
    objects: [pod('picky', {}, { nodeSelector: { 'kubernetes.io/os': 'linx' } })],
  },
  {
    ask: 'deploy/ports',
    cause: /^No node can run pod ports-\S+: 1 node\(s\) didn't have free ports/,
    objects: [workload('Deployment', 'ports', podSpec({ ports: [{ containerPort: 80, hostPort: 18_080 }] }), { replicas: 2 })],
  },
  {
    ask: 'gated',
    cause: /^Pod gated is held by the scheduling gate example.com\/wait/,
    isFixable: true,
    objects: [pod('gated', {}, { schedulingGates: [{ name: 'example.com/wait' }] })],
  },
  {
    ask: 'ds/gpu',
    cause: /^DaemonSet gpu runs nowhere: .* nodeSelector gpu=true/,
    objects: [workload('DaemonSet', 'gpu', podSpec({}, { nodeSelector: { gpu: 'true' } }))],
  },
  // Storage problems.
  { ask: 'pvc/rwx', cause: /^StorageClass "gp2" of PersistentVolumeClaim rwx does not exist/, objects: [claim('rwx', 'gp2')] },
  {
    ask: 'sts/db',
    cause: /^StorageClass "gp2"/,
    objects: [workload('StatefulSet', 'db', podSpec(...mounts({ persistentVolumeClaim: { claimName: 'rwx' } })))],
  },
  {
    ask: 'noclaim',
    cause: /^PersistentVolumeClaim "data" does not exist/,
    objects: [pod('noclaim', ...mounts({ persistentVolumeClaim: { claimName: 'data' } }))],
  },
  // Configuration errors.
  {
    ask: 'nosecret',
    cause: /^Secret "db" does not exist in namespace default$/,
    objects: [pod('nosecret', { envFrom: [{ secretRef: { name: 'db' } }] })],
  },
  {
    ask: 'nomap',
    cause: /^ConfigMap "setings" does not exist .*did you mean "settings"/,
    objects: [
      object('v1', 'ConfigMap', 'settings', { data: { a: '1' } }),
      pod('nomap', ...mounts({ configMap: { name: 'setings' } })),
    ],
  },
  {
    ask: 'nokey',
    cause: /^ConfigMap "settings" has no key "url"/,
    objects: [pod('nokey', { env: [{ name: 'URL', valueFrom: { configMapKeyRef: { name: 'settings', key: 'url' } } }] })],
  },
  {
    ask: 'root',
    cause: /^Container c of pod root cannot start: container's runAsUser breaks non-root policy/,
    objects: [pod('root', { securityContext: { runAsNonRoot: true, runAsUser: 0 } })],
  },
  // Container image problems.
  {
    ask: 'nopull',
    cause: /^Image "127.0.0.1:1\/none:1" cannot be pulled: .*connection refused/,
    objects: [pod('nopull', { image: '127.0.0.1:1/none:1' })],
  },
  {
    ask: 'never',
    cause: /^Image "127.0.0.1:1\/none:2" is not on node node-1, and imagePullPolicy is Never/,
    objects: [pod('never', { image: '127.0.0.1:1/none:2', imagePullPolicy: 'Never' })],
  },
  {
    ask: 'upper',
    cause: /^"127.0.0.1:1\/MyApp" is not a valid image name/,
    objects: [pod('upper', { image: '127.0.0.1:1/MyApp' })],
  },
  // Container failures.
  {
    ask: 'crash',
    cause: /^Container c of pod crash exits with code 3: cannot connect to db:5432$/,
    objects: [pod('crash', node("console.error('cannot connect to db:5432');process.exit(3)"))],
  },
  {
    ask: 'nomodule',
    cause: /^Container c of pod nomodule exits with code 1: Error: Cannot find module 'helmet'$/,
    objects: [pod('nomodule', node("require('helmet')"), { restartPolicy: 'Never' })],
  },
  {
    ask: 'milli',
    cause: /^The memory limit 512m of container c of pod milli has the wrong unit/,
    objects: [pod('milli', { resources: { limits: { memory: '512m' } } })],
  },
  {
    ask: 'nocommand',
    cause: /^Container c of pod nocommand cannot start: .*npm start/,
    objects: [pod('nocommand', { command: ['npm start'] })],
  },
  {
    ask: 'oneshot',
    cause: /^Container c of pod oneshot exits with code 0 and is restarted/,
    objects: [pod('oneshot', shell('true'))],
  },
  {
    ask: 'init',
    cause: /^Init container migrate of pod init exits with code 1: no such table$/,
    objects: [
      pod('init', {}, { initContainers: [{ name: 'migrate', image: 'flotilla/pause', ...shell('echo no such table; exit 1') }] }),
    ],
  },
  {
    ask: 'unready',
    cause: /^Container c of pod unready fails its readiness probe: .*:81.*refused/,
    objects: [pod('unready', { readinessProbe: { ...probe, httpGet: { port: 81 } } })],
  },
  {
    ask: 'killed',
    cause: /^Container c of pod killed is restarted by its liveness probe: .*:82/,
    objects: [pod('killed', { livenessProbe: { ...probe, tcpSocket: { port: 82 } } })],
  },
  // Problems with workload resources.
  {
    ask: 'cronjob/cj',
    cause: /^CronJob cj is suspended/,
    isFixable: true,
    objects: [object('batch/v1', 'CronJob', 'cj', { spec: { suspend: true, schedule: '0 0 1 1 *', jobTemplate: job({}) } })],
  },
  {
    ask: 'job/fails',
    cause: /^Container c of pod fails-\S+ exits with code 2: bad input$/,
    objects: [object('batch/v1', 'Job', 'fails', job(shell('echo bad input; exit 2'), { backoffLimit: 0 }))],
  },
  {
    ask: 'job/slow',
    cause: /^Job slow exceeded its activeDeadlineSeconds of 1$/,
    objects: [object('batch/v1', 'Job', 'slow', job({}, { activeDeadlineSeconds: 1 }))],
  },
  {
    ask: 'deploy/paused',
    cause: /^Deployment paused is paused/,
    isFixable: true,
    objects: [workload('Deployment', 'paused', podSpec(), { paused: true })],
  },
  {
    ask: 'hpa/h',
    cause: /^Deployment "nope", the target of HorizontalPodAutoscaler h, does not exist/,
    objects: [autoscaler('h', 'nope')],
  },
  {
    ask: 'hpa/blind',
    cause: /container c of Deployment plain has no cpu request$/,
    objects: [workload('Deployment', 'plain'), autoscaler('blind', 'plain')],
  },
  {
    ask: 'pdb/tight',
    cause: /^PodDisruptionBudget tight blocks every eviction and node drain: minAvailable is 1, with 1 pod$/,
    isFixable: true,
    objects: [
      object('policy/v1', 'PodDisruptionBudget', 'tight', {
        spec: { minAvailable: 1, selector: { matchLabels: { app: 'plain' } } },
      }),
    ],
  },
  // Admission failures.
  {
    ask: 'deploy/greedy -n quota',
    cause: /^ResourceQuota small is exceeded: requested: requests.memory=200Mi.*limited: requests.memory=100Mi/,
    objects: [workload('Deployment', 'greedy.quota', memory('200Mi'))],
  },
  {
    ask: 'deploy/vague -n quota',
    cause: /^ResourceQuota small rejects pods without resources: must specify requests.memory/,
    objects: [workload('Deployment', 'vague.quota')],
  },
  {
    ask: 'deploy/noaccount',
    cause: /^ServiceAccount "robot" does not exist/,
    objects: [workload('Deployment', 'noaccount', podSpec({}, { serviceAccountName: 'robot' }))],
  },
  {
    ask: 'deploy/lax -n strict',
    cause: /rejected: violates PodSecurity "restricted:latest"/,
    objects: [workload('Deployment', 'lax.strict')],
  },
  {
    ask: 'deploy/app -n hooked',
    cause: /^Admission webhook check.example.com blocks requests: its Service default\/checker does not exist/,
    objects: [workload('Deployment', 'app.hooked')],
  },
  // Networking problems.
  {
    ask: 'svc/wrongport',
    cause: /^Service wrongport forwards port 80 to targetPort 9999, but nothing listens there/,
    isFixable: true,
    objects: [service('wrongport', 'hello', 9999)],
  },
  {
    ask: 'svc/local',
    cause: /^Container c of pod local listens on port 8080 only at 127.0.0.1/,
    objects: [
      pod('local', node("net.createServer().listen(8080, '127.0.0.1', () => console.log('listening on 127.0.0.1:8080'))")),
      service('local', 'local'),
    ],
  },
  {
    ask: 'svc/named',
    cause: /^Service named forwards port 80 to targetPort web, but no container has a port with that name/,
    isFixable: true,
    objects: [service('named', 'hello', 'web')],
  },
  {
    ask: 'svc/typo',
    cause: /^No pod matches the selector app=helo of Service typo \(did you mean app=hello\?\)/,
    isFixable: true,
    objects: [service('typo', 'helo')],
  },
  {
    ask: 'svc/idle',
    cause: /Deployment idle is scaled to 0$/,
    objects: [workload('Deployment', 'idle', podSpec(), { replicas: 0 }), service('idle', 'idle')],
  },
  {
    ask: 'ingress/lost',
    cause: /^IngressClass "nginx" does not exist/,
    isFixable: true,
    objects: [ingress('lost', 'nope', 80, { ingressClassName: 'nginx' })],
  },
  { ask: 'ingress/inner', cause: /^Service hello has no port 8080, only 80/, objects: [ingress('inner', 'hello', 8080)] },
  {
    ask: 'ingress/tls',
    cause: /^TLS Secret "cert" of Ingress tls does not exist/,
    objects: [ingress('tls', 'hello', 80, { tls: [{ secretName: 'cert' }] })],
  },
  { ask: 'ingress/shop', cause: /^Secret "db" does not exist/, objects: [service('shop', 'nosecret'), ingress('shop', 'shop')] },
  {
    ask: 'httproute/orphan',
    cause: /^Gateway "edge" does not exist in namespace default/,
    objects: [
      object(`${gatewayApi}/v1`, 'HTTPRoute', 'orphan', {
        spec: { parentRefs: [{ name: 'edge' }], rules: [{ backendRefs: [{ name: 'hello', port: 80 }] }] },
      }),
    ],
  },
  {
    ask: 'pod/client --to svc/server:80',
    cause: /^NetworkPolicy default\/friends blocks ingress from pod client to pod server on TCP port 8080$/,
    objects: [
      pod('client'),
      pod('friend'),
      pod('server', { image: 'flotilla/hello' }),
      service('server', 'server'),
      policy('friends', 'server', { ingress: [{ from: [{ podSelector: { matchLabels: { app: 'friend' } } }] }] }),
    ],
  },
  {
    ask: 'pod/jailed --to svc/hello',
    cause: /^NetworkPolicy default\/jail blocks DNS queries from pod jailed$/,
    objects: [pod('jailed'), policy('jail', 'jailed', { policyTypes: ['Egress'] })],
  },
  {
    ask: 'pod/outer --to svc/hello.default:http',
    cause: /^NetworkPolicy default\/outer blocks egress .* on TCP port 8080$/,
    objects: [pod('outer'), policy('outer', 'outer', { policyTypes: ['Egress'], egress: [toDns, { ports: [{ port: 80 }] }] })],
  },
  // These cases come last, because their symptoms take longest to appear.
  { ask: 'ns/stuck', cause: /^ConfigMap held cannot be deleted: no controller has removed its finalizer example.com\/backup$/ },
  {
    ask: 'orphan',
    cause: /^Scheduler "custom" has not processed pod orphan/,
    objects: [pod('orphan', {}, { schedulerName: 'custom' })],
  },
  {
    ask: 'deploy/loaded',
    cause: /^Image "127.0.0.1:1\/loaded:latest" is loaded on node-1, but imagePullPolicy Always/,
    objects: [workload('Deployment', 'loaded', podSpec({ image: loadedImage }))],
  },
];

/**
 * A pod that exceeds its memory limit. This case is separate, because it needs memory cgroups, which a
 * non-root user may lack.
 */
export const outOfMemory: BrokenSetup = {
  ask: 'oom',
  cause: /^Container c of pod oom exceeds its memory limit of 60Mi$/,
  objects: [
    pod('oom', { ...node('a=[];for(let i=0;i<30;i++)a.push(Buffer.alloc(1e7,1))'), resources: { limits: { memory: '60Mi' } } }),
  ],
};
