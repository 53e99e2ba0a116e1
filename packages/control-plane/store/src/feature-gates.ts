import { ConfigError, type IgnoredSetting, parseFeatureGates } from '@flotilla/process';

/** The server feature gates of etcd 3.6 that are accepted but have no effect. */
const withoutEffect = [
  ...['AllAlpha', 'AllBeta', 'CompactHashCheck', 'LeaseCheckpoint', 'LeaseCheckpointPersist', 'SetMemberLocalAddr'],
  ...['StopGRPCServiceOnDefrag', 'TxnModeWriteWithSharedBuffer'],
];

/**
 * Reads etcd's `--feature-gates`.
 * @throws ConfigError
 */
export function readFeatureGates(entries: readonly string[] = []): {
  readonly initialCorruptCheck: boolean | undefined;
  readonly ignored: readonly IgnoredSetting[];
} {
  const gates = parseFeatureGates(entries);
  const ignored = [...gates.keys()]
    .filter((name) => name !== 'InitialCorruptCheck')
    .map((name) => {
      if (!withoutEffect.includes(name))
        throw new ConfigError(`unrecognized feature gate: ${name}; etcd 3.6 does not have it, so remove it`);
      return { setting: `feature gate ${name}`, reason: 'the store does not implement it' };
    });
  return { initialCorruptCheck: gates.get('InitialCorruptCheck'), ignored };
}
