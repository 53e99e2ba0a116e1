import type { KubernetesObject, PersistentVolume } from '@flotilla/api';
import type { Manifest } from '../archive/format.js';
import { subjectsOf, subjectText } from './access.js';
import { type RestoreItem, titleOf } from './create-objects.js';
import { changesTo, isKind } from './namespace-objects.js';

/** What the restore of a namespace has done with each object, grouped by outcome. */
export class NamespaceReport {
  readonly #titles = new Map<string, readonly string[]>();

  leaveOut(object: KubernetesObject, reason: string): void {
    this.#add(object, `Left out, because ${reason}`);
  }

  /** @param hasErrors whether any part of the restore has failed, so that a missing object may still be missing */
  addOutcome({ saved, existing }: RestoreItem, hasErrors: boolean): void {
    const creation = hasErrors ? 'Missing before this run' : 'Created';
    const outcomes = existing === undefined ? [creation, ...changesTo(saved)] : ['Left unchanged, because they exist'];
    for (const outcome of outcomes) this.#add(saved, outcome);
  }

  /** @param items their claims still name the saved volumes */
  addVolume(volume: PersistentVolume, items: readonly RestoreItem[], manifest: Manifest): void {
    const { name } = volume.metadata;
    const claim = items.find(({ saved }) => isKind(saved, 'v1/PersistentVolumeClaim') && saved.spec.volumeName === name);
    const hasData = manifest.volumes.some((saved) => saved.name === name);
    if (claim === undefined) this.leaveOut(volume, 'no restored claim uses them');
    else if (claim.existing === undefined && !hasData) this.leaveOut(volume, 'the backup lacks their data');
  }

  lines(): readonly string[] {
    return [
      ...[...this.#titles].map(([outcome, titles]) => `${outcome}: ${titles.join(', ')}`),
      'Left out, because they belong to no namespace: CRDs, ClusterRoleBindings and other cluster-scoped objects',
    ];
  }

  #add(object: KubernetesObject, outcome: string): void {
    const subjects = subjectsOf(object).map(subjectText).join(' and ');
    const title = `${titleOf(object)}${subjects && ` (for ${subjects})`}`;
    this.#titles.set(outcome, [...(this.#titles.get(outcome) ?? []), title]);
  }
}
