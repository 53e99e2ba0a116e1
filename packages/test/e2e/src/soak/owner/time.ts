import { block } from '../../systemd/recipes/owner.ts';
import type { Site } from './site.ts';

export const backupEveryMinutes = 4;
export const siteCertificateSeconds = 45 * 60;
/** The shortest lifetime that Kubernetes allows. */
export const shortTokenSeconds = 600;
export const shortTokenFile = '/var/run/short/token';

/** With these, every periodic job runs many times in an hour. The small quota lets a mishap fill the store quickly. */
const settings = [
  'apiServerArgs.etcd-compaction-interval=30s',
  'controllerManagerArgs.cluster-signing-duration=20m',
  'etcdArgs.corrupt-check-time=1m',
  'etcdArgs.snapshot-count=500',
  'etcdArgs.snapshot-schedule-interval=3m',
  'etcdArgs.quota-backend-bytes=16777216',
];

export async function shortenIntervals({ cluster }: Pick<Site, 'cluster'>): Promise<void> {
  await cluster.inRootShell(`flotilla change settings ${settings.map((setting) => `--set ${setting}`).join(' ')}`);
  const command = block('setup/production', 'backup schedule').replace('24h --keep 7', `${backupEveryMinutes}m --keep 3`);
  await cluster.inRootShell(cluster.withS3(command));
}
