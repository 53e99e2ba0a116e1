import type { Machine } from '@flotilla/cluster';
import type { Assignment } from '@flotilla/cluster/internal/settings.js';
import { machineValues, withAssignments } from './machine-values.js';
import { entriesFor, type SettingsRecord } from './record.js';
import { difference } from './values.js';

export interface Move {
  /** `settle` needs no trial, because it changes nothing, or returns to settings that have worked. */
  readonly kind: 'try' | 'catch up' | 'settle';
  readonly revision: number;
  readonly machine: Machine;
  /** What takes the move back. It is empty if no setting changes. */
  readonly undo: readonly Assignment[];
}

/** Decides which settings a machine should have now. */
export function nextMove(machine: Machine, record: SettingsRecord): Move | undefined {
  const { revision = 0, sequence = 0, trial: applied } = machine.settingsProgress ?? {};
  // An earlier record is from a snapshot, or was replayed by someone who can write the Secret.
  if (record.sequence <= sequence) return undefined;

  const target = { name: machine.host.name, id: machine.id, controlPlane: machine.controlPlane };
  const missed = entriesFor(target, record.entries, revision);
  const withoutTrial = withAssignments(machine, applied?.undo ?? []);
  const trial = record.trial?.machines.includes(target.name) ? record.trial : undefined;
  const next = withAssignments(machine, [...(applied?.undo ?? []), ...missed, ...entriesFor(target, trial?.entries ?? [])]);
  const undo = difference(machineValues(next), machineValues(machine));

  if (trial !== undefined) {
    // The missed entries count as part of the trial, which may be the correction of one that fails here.
    const tried = { revision: trial.revision, undo: difference(machineValues(next), machineValues(withoutTrial)) };
    const settingsProgress = { revision, sequence: record.sequence, trial: tried };
    return { kind: undo.length > 0 ? 'try' : 'settle', revision: trial.revision, machine: { ...next, settingsProgress }, undo };
  }
  if (applied !== undefined && record.revision < applied.revision) {
    // The trial was called off. A machine that has missed entries reads this record once more, to catch up.
    const settingsProgress = { revision, sequence: record.sequence - (revision < record.revision ? 1 : 0) };
    return {
      kind: 'settle',
      revision,
      machine: { ...withoutTrial, settingsProgress },
      undo: difference(machineValues(withoutTrial), machineValues(machine)),
    };
  }
  const settingsProgress = { revision: record.revision, sequence: record.sequence };
  return {
    kind: undo.length > 0 ? 'catch up' : 'settle',
    revision: record.revision,
    machine: { ...next, settingsProgress },
    undo,
  };
}
