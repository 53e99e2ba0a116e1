import { ineffectiveSettings } from '@flotilla/cluster/internal/own-flags.js';
import type { Check, CheckContext } from './check.js';

const settingsOf = ({ saved }: Pick<CheckContext, 'saved'>) =>
  saved?.machine === undefined ? [] : ineffectiveSettings(saved.machine);

/** `change settings` refuses these, but an earlier release or a first `init` may have stored them. */
export const settings: Check = {
  name: 'settings',
  passed: "No setting contradicts Flotilla's own",
  degraded: 'A setting does not work as it is set',
  live: true,
  applies: (context) => settingsOf(context).length > 0,
  async run(context) {
    const found = settingsOf(context);
    return {
      cause: found.map(({ key, reason }) => `${key}: ${reason}`).join('. '),
      fix: `flotilla change settings --unset ${[...new Set(found.map(({ key }) => key))].join()}`,
    };
  },
};
