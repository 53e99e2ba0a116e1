import { useEffect, useState } from 'preact/hooks';
import { api, type KubeObject } from '../api/api.js';
import { apiPath, type Resource } from '../api/resources.js';
import { applyEdit } from './apply-edit.js';
import { type DiffLine, diffLines } from './diff.js';
import { Difference } from './difference.js';
import { comparableText, objectText } from './object-text.js';
import { YamlEditor } from './yaml-editor.js';

interface YamlTabProps {
  readonly resource: Resource;
  readonly object: KubeObject;
  readonly reload: () => void;
}

interface Draft {
  readonly base: KubeObject;
  readonly loaded: { readonly text: string };
  readonly text: string;
}

interface Conflict {
  readonly paths: readonly string[];
  readonly latest: KubeObject;
  readonly theirs: readonly DiffLine[];
}

async function draftOf(base: KubeObject): Promise<Draft> {
  const text = await objectText(base);
  return { base, loaded: { text }, text };
}

async function diffOf(before: KubeObject, after: KubeObject): Promise<readonly DiffLine[]> {
  const withoutStatus = (object: KubeObject) => comparableText({ ...object, status: undefined });
  return diffLines(await withoutStatus(before), await withoutStatus(after));
}

/** Edits an object as YAML. A change is dry-run by the API server and shown as a diff before it can be applied. */
export function YamlTab({ resource, object, reload }: YamlTabProps) {
  const [draft, setDraft] = useState<Draft>();
  const [preview, setPreview] = useState<readonly DiffLine[]>();
  const [conflict, setConflict] = useState<Conflict>();
  const [unapplied, setUnapplied] = useState<readonly DiffLine[]>();
  const [error, setError] = useState<string>();

  // Load each new version of the object into the editor, unless the user has changed the text.
  useEffect(() => {
    void draftOf(object).then((next) => setDraft((now) => (now === undefined || now.text === now.loaded.text ? next : now)));
  }, [object.metadata.resourceVersion]);
  if (draft === undefined) return <p class="quiet">Loading…</p>;
  const { base, loaded, text } = draft;

  const clear = () => {
    setPreview(undefined);
    setConflict(undefined);
    setError(undefined);
  };
  const restart = async (from: KubeObject, kept?: readonly DiffLine[]) => {
    clear();
    setUnapplied(kept);
    setDraft(await draftOf(from));
    reload();
  };
  const send = (dryRun: boolean) => async () => {
    clear();
    try {
      const path = apiPath(resource, base.metadata.namespace, base.metadata.name);
      const result = await applyEdit({ path, base, text, dryRun }, api);
      if ('conflicts' in result)
        setConflict({ paths: result.conflicts, latest: result.latest, theirs: await diffOf(base, result.latest) });
      else if (dryRun) setPreview(await diffOf(result.before, result.after));
      else await restart(result.after);
    } catch (failure) {
      setError((failure as Error).message);
    }
  };
  const edit = (next: string) => {
    setDraft((now) => now && { ...now, text: next });
    setPreview(undefined);
  };

  /** Why Apply is disabled. */
  const hint = () => {
    if (text === loaded.text) return 'Nothing to apply: the text is unchanged.';
    if (conflict !== undefined) return 'To apply, load the latest version and repeat your edit.';
    return error === undefined ? 'To apply, select Dry run first.' : 'To apply, fix the error below and select Dry run again.';
  };

  return (
    <section class="yaml">
      <div class="bar">
        <button type="button" disabled={text === loaded.text} onClick={send(true)}>
          Dry run
        </button>
        <button type="button" disabled={preview === undefined} aria-describedby="apply-hint" onClick={send(false)}>
          Apply
        </button>
        <button type="button" disabled={text === loaded.text} onClick={() => restart(object)}>
          Discard
        </button>
        <span id="apply-hint" class="quiet">
          {preview === undefined && hint()}
        </span>
      </div>
      {error !== undefined && (
        <p class="problem" role="alert">
          {error}
        </p>
      )}
      {conflict !== undefined && (
        <>
          <div class="bar">
            <span class="problem" role="alert">
              {`Conflict: ${conflict.paths.join(', ')} changed in the cluster while you were editing. Nothing was applied.`}
            </span>
            <button type="button" onClick={() => restart(conflict.latest, diffLines(loaded.text, text))}>
              Load latest version
            </button>
          </div>
          <Difference lines={conflict.theirs} title="Changed in the cluster" />
        </>
      )}
      {unapplied !== undefined && <Difference lines={unapplied} title="Your unapplied edit" />}
      {preview !== undefined && <Difference lines={preview} title="Dry run result" />}
      <YamlEditor resource={resource} loaded={loaded} onChange={edit} />
    </section>
  );
}
