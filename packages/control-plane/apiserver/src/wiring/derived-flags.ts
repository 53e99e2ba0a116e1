import { apiAudiences } from '../auth/authentication.js';
import { defaultModes } from '../auth/authorization-flags.js';
import type { ApiServerFlags } from '../config.js';

/** What `/flagz` shows for omitted flags whose default depends on other flags. */
export function derivedFlagValues(flags: ApiServerFlags, advertiseAddress: string): Readonly<Record<string, string>> {
  const hasDefaultModes = flags.authorizationMode.length === 0 && !flags.authorizationConfig;
  return {
    'advertise-address': advertiseAddress,
    ...(flags.apiAudiences.length === 0 && { 'api-audiences': `[${apiAudiences(flags).join(',')}]` }),
    ...(hasDefaultModes && { 'authorization-mode': `[${defaultModes.join(',')}]` }),
  };
}
