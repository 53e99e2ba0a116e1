import { jsonText, type PodTemplateSpec } from '@flotilla/api';

/** A setting of a pod template that differs between two revisions. Without `before` and `after`, the subject says it all. */
export interface TemplateChange {
  readonly subject: string;
  readonly before?: string | undefined;
  readonly after?: string | undefined;
  /** Whether the subject is a Secret or ConfigMap, of which the template has only a checksum. */
  readonly isConfiguration?: boolean;
}

type Path = readonly string[];
type Fields = Readonly<Record<string, unknown>>;

const restartKey = 'kubectl.kubernetes.io/restartedAt';
/** Set by `flotilla deploy`, as `secret/NAME=CHECKSUM,configmap/NAME=CHECKSUM`. */
const configurationKey = 'flotilla.local/configuration';

/** Cuts digests and checksums to 12 digits, as container tools do. */
export function shortenHashes(text: string): string {
  return text.replace(/\b([0-9a-f]{12})[0-9a-f]{20,}\b/g, '$1…');
}

export function templateChanges(before: PodTemplateSpec = {}, after: PodTemplateSpec = {}): readonly TemplateChange[] {
  return [...changesOf(before.spec, after.spec, ['spec']), ...changesOf(before.metadata, after.metadata, ['metadata'])];
}

function changesOf(before: unknown, after: unknown, path: Path): TemplateChange[] {
  if (jsonText(before ?? null) === jsonText(after ?? null) || path.at(-1) === 'pod-template-hash') return [];
  if (path.at(-1) === configurationKey) return configurationChanges(String(before ?? ''), String(after ?? ''));

  const [old, next] = [fieldsOf(before), fieldsOf(after)];
  // Describe a new or removed container, variable or volume as a whole.
  const isWholeItem = (before === undefined || after === undefined) && isNamed(before ?? after);
  if (old === undefined || next === undefined || isWholeItem || path.at(-2) === 'env') return [describe(before, after, path)];

  const keys = new Set([...next.keys(), ...old.keys()]);
  const changes = [...keys].flatMap((key) => changesOf(old.get(key), next.get(key), [...path, key]));
  if (changes.length > 0 || path.length < 2 || path[0] === 'metadata') return changes;
  const isReordered = Array.isArray(before) && Array.isArray(after);
  return [isReordered ? { subject: `Order of ${subjectOf(path)}` } : describe(before, after, path)];
}

function configurationChanges(before: string, after: string): TemplateChange[] {
  const checksumsOf = (text: string) =>
    new Map(
      [...text.matchAll(/\b(secret|configmap)\/([^=,]+)=(\w+)/g)].map(([, kind, name, checksum]) => [
        `${kind === 'secret' ? 'Secret' : 'ConfigMap'} ${name}`,
        checksum,
      ]),
    );
  const [old, next] = [checksumsOf(before), checksumsOf(after)];

  return [...new Set([...next.keys(), ...old.keys()])].flatMap((name) => {
    if (!old.has(name)) return { subject: `${name} is tracked` };
    if (!next.has(name)) return { subject: `${name} is no longer tracked` };
    return old.get(name) === next.get(name) ? [] : { subject: `${name} changed`, isConfiguration: true };
  });
}

function isNamed(value: unknown): value is Fields & { readonly name: string } {
  return typeof (value as Fields | undefined)?.['name'] === 'string';
}

/** An object's fields, or a list's items by name. Undefined for a value that is compared as a whole. */
function fieldsOf(value: unknown = {}): ReadonlyMap<string, unknown> | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (!Array.isArray(value)) return new Map(Object.entries(value));
  const items = new Map(value.filter(isNamed).map((item) => [item.name, item]));
  return items.size === value.length ? items : undefined;
}

function describe(before: unknown, after: unknown, path: Path): TemplateChange {
  if (path.at(-1) === restartKey) return { subject: after === undefined ? 'Restart undone' : 'Restarted' };
  return { subject: subjectOf(path), before: valueText(before), after: valueText(after) };
}

function subjectOf([part, list, name, ...rest]: Path): string {
  if (part === 'metadata' && list === 'annotations') return `Annotation ${name}`;
  if (part === 'metadata' && list === 'labels') return `Label ${name}`;
  const isContainer = name !== undefined && (list === 'containers' || list === 'initContainers');
  if (!isContainer) return [list, name, ...rest].filter(Boolean).join('.');

  if (rest.length === 0) return `Container ${name}`;
  if (rest[0] === 'image') return `Image of ${name}`;
  return rest[0] === 'env' && rest.length === 2 ? `Variable ${rest[1]} of ${name}` : `${rest.join('.')} of ${name}`;
}

function valueText(value: unknown): string | undefined {
  if (value === undefined) return undefined;
  if (typeof value === 'string') return value === '' ? '""' : value;
  if (!isNamed(value)) return jsonText(value);

  const { name, ...fields } = value;
  if (Object.keys(fields).length === 0) return jsonText(value);
  return valueText(fields['image'] ?? fields['value'] ?? fields);
}
