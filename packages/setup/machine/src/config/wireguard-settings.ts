import type { Machine, WireguardSettings } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';

/** Keys of the ConfigMap `kubeadm-config`. */
export const wireguardKeys = {
  settings: 'WireGuard',
  /** A request that every machine check whether it could switch. */
  check: 'WireGuardCheck',
  /** The machines' addresses, if the check is for turning WireGuard off. */
  directPeers: 'WireGuardCheckPeers',
} as const;
/** Node annotations: the revision that a machine has adopted, and its answer to a check, as `ID PROBLEM`. */
export const wireguardProgress = {
  revision: 'flotilla.local/wireguard-revision',
  check: 'flotilla.local/wireguard-check',
} as const;

/** @throws ConfigError if the text is damaged, which must not count as "off" */
export function parseWireguardSettings(text: string | undefined): WireguardSettings | undefined {
  if (text === undefined) return undefined;
  const [, state, revision, apiPort, mtu] = /^(on|off) revision=(\d+) apiPort=(\d+)(?: mtu=(\d+))?$/.exec(text) ?? [];
  if (state === undefined)
    throw new ConfigError(
      `the key ${wireguardKeys.settings} of the ConfigMap kube-system/kubeadm-config is damaged; delete it, and a control plane restores it`,
    );
  return {
    enabled: state === 'on',
    revision: Number(revision),
    apiPort: Number(apiPort),
    ...(mtu !== undefined && { mtu: Number(mtu) }),
  };
}

export function wireguardSettingsText({ enabled, revision, apiPort, mtu }: WireguardSettings): string {
  return `${enabled ? 'on' : 'off'} revision=${revision} apiPort=${apiPort}${mtu === undefined ? '' : ` mtu=${mtu}`}`;
}

/**
 * The settings for `init --wireguard`. A repeated `init` keeps the earlier ones. `--wireguard=false` is recorded as the owner's choice.
 * @throws ConfigError if the flag would change a cluster that exists, whose machines must be checked first
 */
export function initialWireguard(
  flag: boolean | undefined,
  before: Machine | undefined,
  nowMs: number,
  apiPort = 6_443,
): WireguardSettings | undefined {
  const chosen = flag === undefined ? undefined : { enabled: flag, revision: Math.floor(nowMs), apiPort };
  if (before === undefined) return chosen;

  const { wireguard } = before.settings;
  const isEnabled = wireguard?.enabled ?? false;
  if (flag !== undefined && flag !== isEnabled)
    throw new ConfigError(
      `--wireguard cannot change a cluster that exists; run "flotilla change wireguard ${flag ? 'on' : 'off'}"`,
    );

  if (wireguard === undefined) return chosen;
  if (wireguard.apiPort === apiPort) return wireguard;
  return { ...wireguard, apiPort, revision: wireguard.revision + 1 };
}
