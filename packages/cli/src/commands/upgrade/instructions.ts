import { shellQuote } from '@flotilla/base';
import { flotillaVersion } from '@flotilla/process';

/** Where install.sh and an installed flotilla look for a machine's state. */
const machineStateDir = '/var/lib/flotilla';

interface Situation {
  readonly stateDir: string;
  /** Set if install.sh runs this release without having installed it, so that `flotilla` is still the previous one. */
  readonly installCommand: string | undefined;
  readonly ownVersion: string | undefined;
  /** Those of all listed machines. */
  readonly versions: readonly (string | undefined)[];
}

/** The last lines of `upgrade plan`, which say what to run. */
export function upgradeInstructions({ stateDir, installCommand, ownVersion, versions }: Situation): readonly string[] {
  const isCurrent = installCommand === undefined && ownVersion === flotillaVersion;
  if (isCurrent && versions.every((version) => version === flotillaVersion))
    return [
      'Every listed machine runs this release. To plan for a newer one, run this beside its files:',
      '  sh install.sh upgrade plan',
    ];

  // install.sh has no --state-dir.
  const environment = stateDir === machineStateDir ? '' : `FLOTILLA_STATE_DIR=${shellQuote(stateDir)} `;
  const here = ['On this machine, run as root:', `  ${environment}${installCommand ?? 'flotilla upgrade apply'}`];
  return [
    'Create a backup. Then upgrade one machine at a time: store hosts, then control planes, then nodes.',
    ...(isCurrent ? ['This machine already runs this release.'] : here),
    "On each other machine, run as root, beside a copy of the release's files:",
    '  sh install.sh',
    'If npm installed Flotilla there, install the new package and run "flotilla upgrade apply" instead.',
  ];
}
