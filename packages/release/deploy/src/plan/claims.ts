import type { KubernetesObject } from '@flotilla/api';
import { annotationOf, containersOf, fieldAt, listAt, type Named, podSpecOf, textAt } from '@flotilla/records';

/** On the workload of a Compose service: the claims of its mounted files that nobody has written, separated by commas. */
export const unwrittenClaimsAnnotation = 'flotilla.local/unwritten-claims';

export interface WritableClaim {
  /** Undefined for a StatefulSet's claim template. */
  readonly claimName: string | undefined;
  /** The name of its volume, or of the template. */
  readonly name: string | undefined;
  /** The containers that may write to it. */
  readonly containers: readonly string[];
}

/** The claims to which the pods of a workload may write. Ephemeral volumes end with their pod, and do not count. */
export function writableClaimsOf(named: Pick<Named, 'type'>, object: KubernetesObject | undefined): readonly WritableClaim[] {
  const spec = podSpecOf(named, object);
  const unwritten = annotationOf(object, unwrittenClaimsAnnotation)?.split(',') ?? [];
  const volumes = listAt(spec, 'volumes').flatMap((volume) => {
    const claimName = textAt(volume, 'persistentVolumeClaim', 'claimName');
    const isReadOnly = fieldAt(volume, 'persistentVolumeClaim', 'readOnly') === true;
    return claimName === undefined || isReadOnly || unwritten.includes(claimName)
      ? []
      : { name: textAt(volume, 'name'), claimName };
  });
  const templates = listAt(object, 'spec', 'volumeClaimTemplates').map((template) => ({
    name: textAt(template, 'metadata', 'name'),
    claimName: undefined,
  }));

  return [...volumes, ...templates].flatMap(({ name, claimName }) => {
    const writes = (container: unknown) =>
      [...listAt(container, 'volumeMounts'), ...listAt(container, 'volumeDevices')].some(
        (mount) => textAt(mount, 'name') === name && fieldAt(mount, 'readOnly') !== true,
      );
    const containers = containersOf(spec)
      .filter(writes)
      .flatMap((container) => textAt(container, 'name') ?? []);
    return containers.length === 0 ? [] : { claimName, name, containers };
  });
}

/** Whether a StatefulSet has made this claim from one of its templates. */
export function isClaimOf(set: KubernetesObject, claimName: string): boolean {
  return listAt(set, 'spec', 'volumeClaimTemplates').some(
    (template) => claimName.replace(/-\d+$/, '-N') === `${textAt(template, 'metadata', 'name')}-${set.metadata.name}-N`,
  );
}

export function isForOneNode(claim: KubernetesObject | undefined): boolean {
  const modes = listAt(claim, 'spec', 'accessModes');
  return modes.some((mode) => mode === 'ReadWriteOnce' || mode === 'ReadWriteOncePod') && !modes.includes('ReadWriteMany');
}
