import type { Taint } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';

/**
 * Parses a taint written as `key=value:Effect` or `key:Effect`.
 * @throws ConfigError
 */
export function parseTaint(text: string): Taint {
  const match = /^([^=:]+)(?:=([^:]*))?:(NoSchedule|PreferNoSchedule|NoExecute)$/.exec(text);
  if (match === null)
    throw new ConfigError(
      `--register-with-taints: invalid taint "${text}", want key=value:NoSchedule|PreferNoSchedule|NoExecute`,
    );
  const [, key = '', value, effect = ''] = match;
  // The cast is safe, because the pattern matches only valid effects.
  return { key, effect: effect as Taint['effect'], ...(value !== undefined && value !== '' && { value }) };
}
