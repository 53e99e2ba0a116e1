import { signal } from '@preact/signals';
import { useLayoutEffect } from 'preact/hooks';
import { type Resource, resourceOf } from '../api/resources.ts';
import { scope } from '../api/scope.ts';
import { deletionsIn, minutesMax, useChanges } from '../history/changes.ts';
import { useLiveTable } from '../tables/use-live-table.ts';
import { currentUrl, setQuery } from './routing.tsx';

/** The namespace of the last view that had a picker. */
const lastNamespace = signal('');

/** The namespace in the URL. Without one, it is one of the user's own if they may see only some, and otherwise empty. */
export function selectedNamespace(): string {
  return currentUrl.value.searchParams.get('ns') ?? ownNamespace();
}

function ownNamespace(): string {
  const own = scope.value?.namespaces ?? [];
  return own.find((name) => name === lastNamespace.value) ?? own[0] ?? '';
}

/** The query string to append to a link, so that the next view keeps the selected namespace. */
export function namespaceQuery(): string {
  return lastNamespace.value === '' ? '' : `?ns=${encodeURIComponent(lastNamespace.value)}`;
}

interface PickerProps {
  /** The namespace to use if the user has selected none. Default: all namespaces. */
  readonly fallback?: string | undefined;
  /** Also offers the namespaces that were deleted lately, for a view of the past. */
  readonly withDeleted?: boolean | undefined;
}

/** Selects the `ns` parameter of the URL. */
export function NamespacePicker({ fallback, withDeleted }: PickerProps) {
  const namespace = selectedNamespace();
  useLayoutEffect(() => {
    lastNamespace.value = namespace;
  }, [namespace]);
  const resource = resourceOf('', 'namespaces');
  const own = scope.value?.namespaces ?? [];
  if (own.length > 0) return <Choice selected={namespace} names={own} />;
  return resource === undefined ? null : <Choices resource={resource} fallback={fallback} withDeleted={withDeleted} />;
}

function select({ currentTarget }: { readonly currentTarget: { readonly value: string } }): void {
  setQuery({ ns: currentTarget.value.trim() });
}

function Choices({ resource, fallback, withDeleted }: PickerProps & { readonly resource: Resource }) {
  const table = useLiveTable(resource);
  const past = useChanges(withDeleted && table.loaded.value ? { minutes: minutesMax, resource } : undefined, table.rows.size);
  const selected = selectedNamespace() || (fallback ?? '');
  // Fall back to a text input for a user who may list neither namespaces nor the pods of any.
  if (!table.loaded.value && table.error.value !== undefined)
    return <input key={selected} aria-label="Namespace" placeholder="Namespace" defaultValue={selected} onChange={select} />;
  const names = [...table.rows.values()].map(({ object }) => object.metadata.name);
  const deleted = deletionsIn(past.value).flatMap(({ before }) => before?.metadata.name ?? []);
  return (
    <Choice selected={selected} names={[fallback ?? '', ...names]} deleted={deleted.filter((name) => !names.includes(name))} />
  );
}

interface ChoiceProps {
  readonly selected: string;
  readonly names: readonly string[];
  readonly deleted?: readonly string[];
}

function Choice({ selected, names, deleted = [] }: ChoiceProps) {
  return (
    <select aria-label="Namespace" value={selected} onChange={select}>
      {[...new Set([selected, ...names, ...deleted])].sort().map((name) => (
        <option key={name} value={name}>
          {deleted.includes(name) ? `${name} (deleted)` : name || 'All namespaces'}
        </option>
      ))}
    </select>
  );
}
