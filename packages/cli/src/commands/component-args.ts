import type { ExtraArgs } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';

/**
 * Groups values such as `kubelet:--v=4` by component.
 * @param setting names the flag or variable in an error
 * @throws ConfigError for a value without a component
 */
export function readExtraArgs(given: readonly string[], setting: string): ExtraArgs {
  const extra = new Map<string, readonly string[]>();
  for (const text of given) {
    const colon = text.indexOf(':');
    if (colon < 1) throw new ConfigError(`${setting}: want component:--flag=value, not "${text}"`);
    const component = text.slice(0, colon);
    extra.set(component, [...(extra.get(component) ?? []), text.slice(colon + 1)]);
  }
  return Object.fromEntries(extra);
}
