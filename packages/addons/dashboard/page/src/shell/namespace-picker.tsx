import { signal } from '@preact/signals';
import { useLayoutEffect } from 'preact/hooks';
import { type Resource, resourceOf } from '../api/resources.js';
import { useLiveTable } from '../tables/use-live-table.js';
import { currentUrl, setQuery } from './routing.js';

/** The namespace of the last view that had a picker. */
const lastNamespace = signal('');

/** The namespace in the URL; empty if there is none. */
export function selectedNamespace(): string {
  return currentUrl.value.searchParams.get('ns') ?? '';
}

/** The query string to append to a link, so that the next view keeps the selected namespace. */
export function namespaceQuery(): string {
  return lastNamespace.value === '' ? '' : `?ns=${encodeURIComponent(lastNamespace.value)}`;
}

interface PickerProps {
  /** The namespace to use if the user has selected none. Default: all namespaces. */
  readonly fallback?: string | undefined;
}

/** Selects the `ns` parameter of the URL. */
export function NamespacePicker({ fallback }: PickerProps) {
  const namespace = selectedNamespace();
  useLayoutEffect(() => {
    lastNamespace.value = namespace;
  }, [namespace]);
  const resource = resourceOf('', 'namespaces');
  return resource === undefined ? null : <Choices resource={resource} fallback={fallback} />;
}

function Choices({ resource, fallback }: PickerProps & { readonly resource: Resource }) {
  const table = useLiveTable(resource);
  const selected = selectedNamespace() || (fallback ?? '');
  const select = ({ currentTarget }: { readonly currentTarget: { readonly value: string } }) =>
    setQuery({ ns: currentTarget.value.trim() });
  // Fall back to a text input, because a user with access to only some namespaces may be forbidden to list namespaces.
  if (!table.loaded.value && table.error.value !== undefined)
    return <input key={selected} aria-label="Namespace" placeholder="Namespace" defaultValue={selected} onChange={select} />;
  const names = new Set([selected, fallback ?? '', ...[...table.rows.values()].map(({ object }) => object.metadata.name)]);
  return (
    <select aria-label="Namespace" value={selected} onChange={select}>
      {[...names].sort().map((name) => (
        <option key={name} value={name}>
          {name || 'All namespaces'}
        </option>
      ))}
    </select>
  );
}
