import { useEffect, useRef, useState } from 'preact/hooks';
import { resourceOf, resources, titleOf } from '../api/resources.ts';
import { scope } from '../api/scope.ts';
import { type LiveTable, liveTable } from '../tables/live-table.ts';
import { selectedNamespace } from './namespace-picker.tsx';
import { listPath, navigate, objectPath } from './routing.tsx';

/** The resources whose objects are searched by name. Kind names are searched for all resources. */
const searched: readonly (readonly [group: string, plural: string])[] = [
  ...([
    ['', 'pods'],
    ['apps', 'deployments'],
    ['apps', 'statefulsets'],
    ['apps', 'daemonsets'],
    ['', 'services'],
  ] as const),
  ...([
    ['batch', 'jobs'],
    ['batch', 'cronjobs'],
    ['networking.k8s.io', 'ingresses'],
    ['', 'configmaps'],
    ['', 'secrets'],
  ] as const),
  ...([
    ['', 'persistentvolumeclaims'],
    ['', 'nodes'],
    ['', 'namespaces'],
  ] as const),
];
const hitsMax = 12;
/** Each namespace takes a watch for each kind, so a user who is confined to more, or to unknown ones, searches only the selected one. */
const namespacesMax = 10;

interface Hit {
  readonly kind: string;
  readonly label: string;
  /** An object's namespace, or a kind's API group. */
  readonly place: string | undefined;
  readonly path: string;
}

/** The search box, focused by `/`. Finds kinds by name or short name, and objects by name. */
export function Search() {
  const [text, setText] = useState('');
  const [isOpen, setOpen] = useState(false);
  const [chosenPath, setChosenPath] = useState<string>();
  const input = useRef<HTMLInputElement>(null);

  useEffect(() => {
    const listen = (event: KeyboardEvent) => {
      // For a key in the editor, `event.target` is only the host of its shadow root.
      const target = event.composedPath()[0] as HTMLElement;
      const isTyping = target.isContentEditable || ['INPUT', 'TEXTAREA', 'SELECT'].includes(target.tagName);
      if (event.key !== '/' || isTyping) return;
      event.preventDefault();
      input.current?.focus();
    };
    addEventListener('keydown', listen);
    return () => removeEventListener('keydown', listen);
  }, []);

  const own = scope.value?.namespaces ?? [''];
  const only = own.length === 0 || own.length > namespacesMax ? selectedNamespace() : undefined;
  const namespaces = only === undefined ? own : [only];
  const found = searched
    .flatMap(([group, plural]) => resourceOf(group, plural) ?? [])
    .flatMap((resource) => (resource.namespaced ? namespaces : ['']).map((namespace) => liveTable(resource, namespace)));
  // Watch the searched resources only while the search is open.
  useEffect(() => {
    if (!isOpen) return undefined;
    const ends = found.map((table) => table.use());
    return () => {
      for (const end of ends) end();
    };
  }, [isOpen, resources.value, scope.value, only]);

  const wanted = isOpen ? text.trim().toLowerCase() : '';
  const hits = wanted === '' ? [] : hitsOf(wanted, found);
  // The first result is chosen until the user chooses another. If that one disappears, none is.
  const chosen = chosenPath === undefined ? 0 : hits.findIndex(({ path }) => path === chosenPath);
  const open = (hit: Hit | undefined) => {
    if (hit === undefined) return;
    navigate(hit.path);
    setText('');
    input.current?.blur();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step !== undefined) {
      event.preventDefault();
      setChosenPath(hits[Math.min(hits.length - 1, Math.max(0, chosen + step))]?.path);
    } else if (event.key === 'Enter') open(hits[chosen]);
    else if (event.key === 'Escape') input.current?.blur();
  };

  return (
    <div class="search">
      <input
        ref={input}
        type="search"
        placeholder={only ? `Find in ${only}  /` : 'Find anything  /'}
        aria-label="Find anything"
        aria-controls={hits.length > 0 ? 'hits' : undefined}
        value={text}
        onFocus={() => setOpen(true)}
        onBlur={() => setOpen(false)}
        onInput={(event) => {
          setText(event.currentTarget.value);
          setChosenPath(undefined);
        }}
        onKeyDown={onKeyDown}
      />
      {wanted !== '' && hits.length === 0 && (
        <p id="hits" class="quiet" role="status">
          {emptyText(found)}
        </p>
      )}
      {hits.length > 0 && (
        // A press must leave the focus in the box: otherwise the results close before the click ends.
        <div id="hits" role="listbox" aria-label="Search results" onMouseDown={(event) => event.preventDefault()}>
          {hits.map((hit, index) => (
            <button
              type="button"
              role="option"
              tabIndex={-1}
              key={hit.path}
              aria-selected={index === chosen}
              onClick={() => open(hit)}
            >
              <span class="kind">{hit.kind}</span> {hit.label} <span class="kind">{hit.place}</span>
            </button>
          ))}
        </div>
      )}
    </div>
  );
}

function emptyText(tables: readonly LiveTable[]): string {
  const missing = tables.filter(({ loaded }) => !loaded.value);
  if (missing.some(({ error }) => error.value === undefined)) return 'Searching…';
  const titles = new Set(missing.map(({ resource }) => titleOf(resource)));
  return titles.size === 0 ? 'No results' : `No results. Could not search ${[...titles].join(', ')}.`;
}

function hitsOf(text: string, tables: readonly LiveTable[]): readonly Hit[] {
  const ofKinds = resources.value
    .filter(({ plural, shortNames }) => plural.includes(text) || shortNames.includes(text))
    .map((resource) => ({ kind: 'kind', label: titleOf(resource), place: resource.group, path: listPath(resource) }));
  const ofNames = tables.flatMap((table) => {
    const { resource } = table;
    void table.version.value;
    return [...table.rows.values()].flatMap(({ object: { metadata } }) =>
      metadata.name.includes(text)
        ? [
            {
              kind: resource.kind,
              label: metadata.name,
              place: metadata.namespace,
              path: objectPath(resource, metadata.namespace, metadata.name),
            },
          ]
        : [],
    );
  });
  const exactFirst = (a: Hit, b: Hit) => Number(b.label.startsWith(text)) - Number(a.label.startsWith(text));
  return [...ofKinds.slice(0, hitsMax / 2), ...ofNames.sort(exactFirst)].slice(0, hitsMax);
}
