import { ConfigError } from '@flotilla/process';

/** The built-in add-ons that `--disable` can omit. */
export const addonNames = ['dns', 'gateway', 'metrics', 'local-storage'] as const;
export type AddonName = (typeof addonNames)[number];

export const disableFlagDescription = `built-in add-ons to omit: ${addonNames.join(', ')}, or none (default: as last time)`;

/** Maps k3s's add-on names to Flotilla's, so that `--disable` accepts both. */
const k3sNames: ReadonlyMap<string, AddonName> = new Map([
  ['coredns', 'dns'],
  ['traefik', 'gateway'],
  ['metrics-server', 'metrics'],
]);

/**
 * Reads the values of `--disable`.
 * @returns undefined if there are none, so that the cluster's previous choice applies
 * @throws ConfigError for an unknown name
 */
export function parseDisabledAddons(given: readonly string[] = []): readonly AddonName[] | undefined {
  if (given.length === 0) return undefined;
  if (given.length === 1 && given[0] === 'none') return [];

  const unknown = given.find((text) => !addonNames.some((name) => name === text));
  if (unknown === undefined) return addonNames.filter((name) => given.includes(name));

  const hint = k3sNames.has(unknown) ? `; did you mean "${k3sNames.get(unknown)}"?` : '';
  throw new ConfigError(`--disable: want "none" or a list of ${addonNames.join(', ')}, not "${unknown}"${hint}`);
}

/** The key in the ConfigMap `kubeadm-config` that lists the disabled add-ons of a cluster of machines. */
export const disabledAddonsKey = 'DisabledAddons';

/** Reads the value of `disabledAddonsKey`. Names that only a later version knows are skipped. */
export function storedDisabledAddons(text = ''): readonly AddonName[] {
  return addonNames.filter((name) => text.split(',').includes(name));
}

/**
 * Whether a cluster runs an add-on. It must not be disabled, and all but `local-storage` need hosts with
 * their own networks.
 */
export function hasAddon(
  cluster: { readonly dnsAddress?: string; readonly disabledAddons?: readonly AddonName[] },
  name: AddonName,
): boolean {
  const { dnsAddress, disabledAddons = [] } = cluster;
  return !disabledAddons.includes(name) && (name === 'local-storage' || dnsAddress !== undefined);
}
