import { ConfigError } from '@flotilla/base';
import { checkFeatureGates, type IgnoredSetting, isFeatureGate, kubernetesRelease } from '@flotilla/process';

/** Feature gates that cannot be disabled: the `crashLoopBackOff` field always takes effect. */
export const alwaysEnabledGates: readonly string[] = ['KubeletCrashLoopBackOffMax'];

/**
 * Validates the `featureGates` field. Unlike the flag, it may name gates of other Kubernetes
 * releases, because installers use one file for all releases.
 */
export function checkGatesOfFile(field: Readonly<Record<string, unknown>> = {}): readonly IgnoredSetting[] {
  return Object.entries(field).flatMap(([name, value]) => {
    if (typeof value !== 'boolean') throw new ConfigError(`--config: featureGates.${name}: want true or false`);
    if (!isFeatureGate(name))
      return [{ setting: `feature gate ${name}`, reason: `Kubernetes ${kubernetesRelease.series} does not have it` }];
    return checkFeatureGates(new Map([[name, value]]), alwaysEnabledGates);
  });
}
