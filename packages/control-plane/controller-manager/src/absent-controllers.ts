import type { IgnoredSetting } from '@flotilla/process';

/**
 * The names and aliases that `--controllers` accepts for controllers that do not run in this process, grouped
 * by the reason why they do not.
 */
export const absentByReason: Readonly<Record<string, readonly string[]>> = {
  'it runs in the cloud-controller-manager': [
    'node-route-controller',
    'route',
    'cloud-node-lifecycle-controller',
    'cloud-node-lifecycle',
  ],
  'the API server does its work': ['validatingadmissionpolicy-status-controller', 'proxy-identity-migration-controller'],
  'it is not implemented': [
    ...['legacy-serviceaccount-token-cleaner-controller', 'legacy-service-account-token-cleaner', 'selinux-warning-controller'],
    ...['storageversion-garbage-collector-controller', 'storage-version-gc', 'storage-version-migrator-controller'],
    ...['kube-apiserver-serving-clustertrustbundle-publisher-controller', 'podcertificaterequest-cleaner-controller'],
  ],
};

/** Returns why a Kubernetes controller does not run in this process, or undefined if it does run or the name is unknown. */
export function whyAbsent(name: string): string | undefined {
  return Object.entries(absentByReason).find(([, names]) => names.includes(name))?.[0];
}

/** Returns the `--controllers` entries that are ignored because they name a controller that does not run in this process. */
export function absentControllers(patterns: readonly string[]): readonly IgnoredSetting[] {
  return patterns.flatMap((name) => {
    const reason = whyAbsent(name);
    return reason === undefined ? [] : [{ setting: `--controllers=${name}`, reason }];
  });
}
