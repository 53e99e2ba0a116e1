import { block } from '../../systemd/recipes/owner.js';
import { json, kubectl, type Site } from './site.js';

export const backupEveryMinutes = 4;
export const siteCertificateSeconds = 45 * 60;
export const shortTokenFile = '/var/run/short/token';

/** With these, every periodic job runs many times in an hour. The small quota lets a mishap fill the store quickly. */
const settings = [
  'apiServerArgs.etcd-compaction-interval=30s',
  'controllerManagerArgs.cluster-signing-duration=20m',
  'etcdArgs.corrupt-check-time=1m',
  'etcdArgs.snapshot-count=500',
  'etcdArgs.snapshot-schedule-interval=3m',
  'etcdArgs.quota-backend-bytes=16777216',
  'kubelet.evictionPressureTransitionPeriod=15s',
];

export async function shortenIntervals({ cluster }: Pick<Site, 'cluster'>): Promise<void> {
  await cluster.inRootShell(`flotilla change settings ${settings.map((setting) => `--set ${setting}`).join(' ')}`);
  const command = block('setup/production', 'backup schedule').replace('24h --keep 7', `${backupEveryMinutes}m --keep 3`);
  await cluster.inRootShell(cluster.withS3(command));
}

/** Gives the application a token with the shortest lifetime that Kubernetes allows. */
export async function mountShortToken(site: Pick<Site, 'cluster'>): Promise<void> {
  const spec = {
    volumes: [{ name: 'short', projected: { sources: [{ serviceAccountToken: { path: 'token', expirationSeconds: 600 } }] } }],
    containers: [{ name: 'web', volumeMounts: [{ name: 'short', mountPath: '/var/run/short' }] }],
  };
  await kubectl(site, `-n site patch deployment web -p ${json({ spec: { template: { spec } } })}`);
  await kubectl(site, '-n site rollout status deployment/web --timeout=5m');
}
