import { type NetworkInfo, primaryAddress, readNetworkInfo } from '@flotilla/system';

/**
 * As in kube-apiserver, returns the advertise address, the bind address or the default route's
 * address, skipping wildcards. Falls back to loopback on a host without a network.
 */
export function advertisedAddress(
  advertise: string | undefined,
  bound: string,
  facts: () => NetworkInfo = readNetworkInfo,
): string {
  return (
    [advertise ?? '', bound].find((address) => !['', '0.0.0.0', '::'].includes(address)) ?? primaryAddress(facts()) ?? '127.0.0.1'
  );
}
