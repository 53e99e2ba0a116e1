import { join } from 'node:path';
import { type LegacySwitchName, legacySwitches } from '@flotilla/api';
import { shellWords } from '@flotilla/base';
import { checkoutRoot } from '@flotilla/cluster';
import { flotillaVersion, isOlderVersion } from '@flotilla/process';
import type { MachineVersion } from './order.js';
import { type Conditions, type Feature, features, type Release, releases } from './releases.js';

/** The release notes are part of every installation. */
const notesDirectory = join(checkoutRoot, 'packages/docs/releases');

/** The switches whose removal, without preparation, loses data or stops a daemon. */
const hazards: Readonly<Partial<Record<LegacySwitchName, string>>> = {
  'no-volume-recycling': 'erases released volumes with the policy Recycle; first set Retain where you need the data',
  'lenient-scheduler-config': 'stops a scheduler with such settings; first correct those that it logs',
  'lenient-configuration': 'keeps an API server with such settings from starting; first correct those that it logs',
  'unlimited-audit-logs': 'deletes old audit logs; first copy those that you need',
};

export interface UpgradeFacts {
  readonly machines: readonly MachineVersion[];
  readonly present: ReadonlySet<Feature>;
  /** The features that could not be read. They count as present, so that no note is hidden by a failure. */
  readonly unknown: ReadonlySet<Feature>;
  /** The names of the legacy switches that are on. */
  readonly kept: ReadonlySet<string>;
  /** This machine's kubelet, with the files in its root directory; undefined if it has none. */
  readonly kubelet:
    | { readonly restartCommand: string; readonly rootDir: string; readonly files: ReadonlySet<string> }
    | undefined;
}

/**
 * The lines that name the release notes and legacy switches that concern a cluster, under their pages.
 * @param target the version that the upgrade installs. The notes of a later release are omitted.
 */
export function relevantNotes(facts: UpgradeFacts, target: string = flotillaVersion): readonly string[] {
  const reached = releases.filter(({ name }) => !isOlderVersion(target, name));
  return reached.flatMap((release) => {
    const lines = [...sections(release, facts), ...switches(release, facts), ...nodeSwitches(release, facts)];
    return lines.length === 0 ? [] : [join(notesDirectory, `${release.name}.md`), ...lines.map((line) => `  ${line}`)];
  });
}

function sections({ name, advisories, changes }: Release, facts: UpgradeFacts): readonly string[] {
  const isPending = facts.machines.some(({ version }) => version !== undefined && isOlderVersion(version, name));
  const listed = (label: string, conditions: Conditions) =>
    Object.entries(conditions).flatMap(([title, needed]) => {
      const found = needed.filter((feature) => facts.present.has(feature));
      // The role outlasts the upgrade, until the owner has followed its advisory.
      const applies = (isPending && concerns(needed, facts)) || found.includes('podReadingRole');
      const reason = found.length === 0 ? '' : ` (the cluster has ${found.map((feature) => features[feature]).join(', ')})`;
      return applies ? [`${label}: ${title}${reason}`] : [];
    });
  return [...listed('Advisory', advisories), ...listed('Change', changes)];
}

function switches(release: Release, facts: UpgradeFacts): readonly string[] {
  // The first API server of a release turns its switches on. From then on, only the annotations count.
  const controlPlanes = facts.machines.filter(({ role }) => role === 'control plane');
  const turnsOn = controlPlanes.length > 0 && controlPlanes.every(({ version = '' }) => isOlderVersion(version, release.name));
  const on = legacySwitches.filter((entry) => entry.release === release.name && (turnsOn || facts.kept.has(entry.name)));
  return on.flatMap(({ name, effect, concerns: needed }) => {
    const isUsed = concerns(needed, facts);
    const hazard = isUsed ? hazards[name] : undefined;
    return [
      `Legacy switch ${name}${isUsed ? '' : ' (nothing in the cluster uses it)'}: ${effect}`,
      ...(hazard === undefined ? [] : [`  Warning: opting in ${hazard}`]),
      `  To opt in: kubectl annotate namespace kube-system legacy.flotilla.local/${name}-`,
    ];
  });
}

function nodeSwitches(release: Release, { kubelet }: UpgradeFacts): readonly string[] {
  if (kubelet === undefined) return [];
  const missing = release.nodeSwitches.filter((file) => !kubelet.files.has(file));
  return missing.flatMap((file) => [
    `On each node: ${file}`,
    `  To opt in: ${shellWords('touch', join(kubelet.rootDir, file))} && ${kubelet.restartCommand}`,
  ]);
}

function concerns(needed: readonly Feature[], { present, unknown }: UpgradeFacts): boolean {
  return needed.length === 0 || needed.some((feature) => present.has(feature) || unknown.has(feature));
}
