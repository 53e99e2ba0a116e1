import { Buckets, type Metrics, readHistogram } from '@flotilla/process';

const minute = 60;
const hour = 3_600;
const day = 86_400;
const month = 30 * day;
const buckets = [
  ...[0, 30 * minute, hour, 2 * hour, 6 * hour, 12 * hour],
  ...[day, 2 * day, 4 * day, 7 * day, month, 3 * month, 6 * month, 12 * month],
];

/** Registers Kubernetes' histogram of the remaining lifetime of client certificates. */
export function certificateExpiration({ registry }: Metrics): (remainingSeconds: number) => void {
  const seconds = new Buckets(buckets);
  readHistogram(
    {
      name: 'apiserver_client_certificate_expiration_seconds',
      help: 'Seconds until a client certificate expires, observed for each request that presents one.',
      buckets,
      registry,
    },
    () => [[{}, seconds]],
  );
  return (remaining) => seconds.observe(remaining);
}
