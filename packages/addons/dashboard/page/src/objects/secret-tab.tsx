import { useRef, useState } from 'preact/hooks';
import { api, type KubeObject } from '../api/api.js';
import { apiPath, type Resource } from '../api/resources.js';
import { applyEdit } from '../yaml/apply-edit.js';
import { objectText } from '../yaml/object-text.js';
import { decodeSecret, encodeSecret, type SecretText } from './secret-text.js';

interface SecretTabProps {
  readonly resource: Resource;
  readonly object: KubeObject;
  readonly reload: () => void;
}

/** An unsaved value, and the version of the Secret in which the edit began. */
interface Draft extends SecretText {
  readonly base: KubeObject;
}

const rowsMax = 16;
const dataOf = (secret: KubeObject) => new Map<string, string>(Object.entries(secret['data'] ?? {}));

/** Reads and edits a Secret's values as text, one key at a time. Each stays hidden until the user asks for it. */
export function SecretTab({ resource, object: loaded, reload }: SecretTabProps) {
  // The response to a write is shown until the Secret has been loaded again.
  const [written, setWritten] = useState<{ readonly over: KubeObject; readonly secret: KubeObject }>();
  const object = written?.over === loaded ? written.secret : loaded;
  const newest = useRef(loaded);
  newest.current = loaded;
  const [drafts, setDrafts] = useState<ReadonlyMap<string, Draft>>(new Map());
  const [outcome, setOutcome] = useState<{ readonly key: string; readonly text: string; readonly isError: boolean }>();
  const data = dataOf(object);
  const isImmutable = object['immutable'] === true;

  const setDraft = (key: string, draft: Draft | undefined) =>
    setDrafts((before) => new Map(draft ? [...before, [key, draft]] : [...before].filter(([other]) => other !== key)));
  /** @param value in base64; undefined removes the key */
  const write = async (key: string, base: KubeObject, value: string | undefined) => {
    setOutcome(undefined);
    try {
      const secret = await writeKey(apiPath(resource, base.metadata.namespace, base.metadata.name), base, key, value);
      setWritten({ over: newest.current, secret });
      setDraft(key, undefined);
      setOutcome({ key, text: 'Saved. Pods that read it as a variable get the change when they restart.', isError: false });
    } catch (error) {
      setOutcome({ key, text: `Not saved: ${(error as Error).message}`, isError: true });
    }
    reload();
  };
  const addKey = () => {
    const key = prompt('Name of the new key:')?.trim();
    if (key && !data.has(key) && !drafts.has(key)) setDraft(key, { base: object, text: '', lineBreak: '\n' });
  };

  // A draft stays visible even if its key has been removed meanwhile.
  const keys = [...new Set([...data.keys(), ...drafts.keys()])];
  return (
    <section class="secret">
      {isImmutable && <p class="quiet">This Secret is immutable. To change it, delete it and create it again.</p>}
      {keys.length === 0 && <p class="quiet">This Secret has no keys.</p>}
      {keys.map((key) => (
        <article key={key} class="card" aria-label={`Key ${key}`}>
          <Value
            name={key}
            stored={data.get(key)}
            draft={drafts.get(key)}
            isImmutable={isImmutable}
            edit={(value) => {
              setOutcome(undefined);
              setDraft(key, value && { ...value, base: drafts.get(key)?.base ?? object });
            }}
            save={(draft) => write(key, draft.base, encodeSecret(draft))}
            remove={() => confirm(`Remove the key ${key}?`) && void write(key, object, undefined)}
          />
          {outcome?.key === key && (
            <p class={outcome.isError ? 'problem' : 'fine'} role={outcome.isError ? 'alert' : 'status'}>
              {outcome.text}
            </p>
          )}
        </article>
      ))}
      {!isImmutable && (
        <button type="button" onClick={addKey}>
          Add key
        </button>
      )}
    </section>
  );
}

/** @throws Error if the key has changed since `base`, or the API rejects the change */
async function writeKey(path: string, base: KubeObject, key: string, value: string | undefined): Promise<KubeObject> {
  const data = dataOf(base);
  if (value === undefined) data.delete(key);
  else data.set(key, value);

  const text = await objectText({ ...base, data: Object.fromEntries(data) });
  const result = await applyEdit({ path, base, text, dryRun: false }, api);
  if ('after' in result) return result.after;
  throw new Error(`${key} changed in the cluster while you were editing. Discard your edit to see the new value.`);
}

interface ValueProps {
  readonly name: string;
  readonly stored: string | undefined;
  readonly draft: Draft | undefined;
  readonly isImmutable: boolean;
  /** Undefined discards the draft. */
  readonly edit: (value: SecretText | undefined) => void;
  readonly save: (draft: Draft) => void;
  readonly remove: () => void;
}

function Value({ name, stored, draft, isImmutable, edit, save, remove }: ValueProps) {
  const [isShown, setShown] = useState(stored === undefined);
  const value = draft ?? decodeSecret(stored ?? '');
  return (
    <>
      <header class="bar">
        <h2>{name}</h2>
        {'obstacle' in value && <span class="quiet">{`${value.obstacle}; change it on the YAML tab.`}</span>}
        {'text' in value && (
          <button type="button" onClick={() => setShown(!isShown)}>
            {isShown ? 'Hide' : 'Show'}
          </button>
        )}
        {draft !== undefined && (
          <>
            <button type="button" onClick={() => save(draft)}>
              Save
            </button>
            <button type="button" onClick={() => edit(undefined)}>
              Discard
            </button>
          </>
        )}
        {draft === undefined && !isImmutable && (
          <button type="button" class="danger" onClick={remove}>
            Remove
          </button>
        )}
      </header>
      {isShown && 'text' in value && (
        <>
          <textarea
            aria-label={`Value of ${name}`}
            rows={Math.min(rowsMax, value.text.split('\n').length + 1)}
            value={value.text}
            readOnly={isImmutable}
            // A browser's spell checker may send the text to a server, and a phone's keyboard would change it.
            spellcheck={false}
            autocapitalize="off"
            autocomplete="off"
            autocorrect="off"
            onInput={(event) => edit({ text: event.currentTarget.value, lineBreak: value.lineBreak })}
          />
          {value.text.endsWith('\n') && <p class="quiet">The value ends with a line break.</p>}
        </>
      )}
    </>
  );
}
