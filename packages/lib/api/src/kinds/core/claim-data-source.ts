import type { PersistentVolumeClaimSpec, TypedLocalObjectReference } from '../../generated/types.js';
import type { Draft } from '../../objects.js';

type Spec = Draft<PersistentVolumeClaimSpec>;

/**
 * Normalizes a PVC's data source. The older `dataSource` supports only PVCs and VolumeSnapshots,
 * and other kinds are silently dropped. `dataSourceRef` supports any kind, but is dropped if it
 * names a namespace.
 * @param old the spec before an update; if it had a data source, `dataSource` is kept
 */
export function normalizeDataSource(spec: Spec, old?: PersistentVolumeClaimSpec): void {
  const { dataSource, dataSourceRef } = spec;
  if ((dataSourceRef?.namespace ?? '') !== '' && old?.dataSourceRef === undefined) delete spec.dataSourceRef;
  const isNew = old?.dataSource === undefined && old?.dataSourceRef === undefined;
  if (isNew && spec.dataSourceRef === undefined && dataSource !== undefined && !isClaimOrSnapshot(dataSource)) {
    delete spec.dataSource;
  }
  alignDataSources(spec);
}

/** Copies `dataSource` to `dataSourceRef`, or the reverse, when only one is set. */
export function alignDataSources(spec: Spec): void {
  const { dataSource, dataSourceRef } = spec;
  if (dataSource !== undefined && dataSourceRef === undefined) spec.dataSourceRef = { ...dataSource };
  if (dataSource !== undefined || dataSourceRef === undefined || (dataSourceRef.namespace ?? '') !== '') return;
  const { namespace: _, ...source } = dataSourceRef;
  spec.dataSource = source;
}

function isClaimOrSnapshot({ apiGroup = '', kind }: Draft<TypedLocalObjectReference>): boolean {
  if (kind === 'PersistentVolumeClaim') return apiGroup === '';
  return kind === 'VolumeSnapshot' && apiGroup === 'snapshot.storage.k8s.io';
}
