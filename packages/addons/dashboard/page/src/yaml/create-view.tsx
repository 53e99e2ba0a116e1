import { useState } from 'preact/hooks';
import { api } from '../api/api.ts';
import { loadResources, type Resource, resourceInVersion } from '../api/resources.ts';
import { draftAt, setDraft } from '../shell/drafts.ts';
import { NamespacePicker, selectedNamespace } from '../shell/namespace-picker.tsx';
import { Link, objectPath } from '../shell/routing.tsx';
import { type CreateResult, createObjects } from './create-objects.ts';
import { YamlEditor } from './yaml-editor.tsx';

const place = '/create';

/** Repeats discovery for an unknown kind, because its CRD may be new. */
async function findResource(apiVersion: string, kind: string): Promise<Resource | undefined> {
  if (resourceInVersion(apiVersion, kind) === undefined) await loadResources();
  return resourceInVersion(apiVersion, kind);
}

/** Creates objects from a YAML or JSON manifest. */
export function CreateView() {
  const [loaded] = useState({ text: draftAt<string>(place) ?? '' });
  const [text, setText] = useState(loaded.text);
  const [outcome, setOutcome] = useState<{ readonly dryRun: boolean; readonly results: readonly CreateResult[] }>();
  const [isBusy, setBusy] = useState(false);

  const send = (dryRun: boolean) => async () => {
    setOutcome(undefined);
    setBusy(true);
    const creation = { text, namespace: selectedNamespace() || 'default', dryRun };
    const results = await createObjects(creation, { call: api, findResource }).catch(({ message }: Error) => [
      { error: message },
    ]);
    const isSaved = !dryRun && results.every((result) => 'object' in result) && draftAt(place) === text;
    if (isSaved) setDraft(place, undefined);
    setOutcome({ dryRun, results });
    setBusy(false);
  };
  const edit = (content: string) => {
    setText(content);
    setDraft(place, content.trim() === '' ? undefined : { title: 'a new object', content });
  };

  const isDisabled = isBusy || text.trim() === '';
  return (
    <section class="yaml">
      <header class="bar">
        <h1>Create from YAML</h1>
        <NamespacePicker fallback="default" />
        <button type="button" disabled={isDisabled} onClick={send(true)}>
          Dry run
        </button>
        <button type="button" disabled={isDisabled} onClick={send(false)}>
          Create
        </button>
      </header>
      <p class="quiet">
        Paste one or more objects, separated by <code>---</code>. Those without a namespace get the selected one.
      </p>
      <div role="status" aria-label="Results">
        {outcome?.results.map((result, index) => (
          <Result key={index} result={result} dryRun={outcome.dryRun} />
        ))}
      </div>
      <YamlEditor loaded={loaded} onChange={edit} />
    </section>
  );
}

function Result({ result, dryRun }: { readonly result: CreateResult; readonly dryRun: boolean }) {
  if ('error' in result) return <p class="problem">{result.error}</p>;
  const { namespace, name } = result.object.metadata;
  const title = `${result.object.kind} ${namespace === undefined ? name : `${namespace}/${name}`}`;
  if ('needs' in result) {
    const { kind, metadata } = result.needs;
    return <p>{`${title} can be created. Some checks have to wait until ${kind} ${metadata.name} exists.`}</p>;
  }

  const { resource, warnings } = result;
  return (
    <p>
      {dryRun ? title : <Link to={objectPath(resource, namespace, name)}>{title}</Link>}
      {dryRun ? ' can be created.' : ' was created.'}
      {warnings.map((warning) => ` Warning: ${warning}`)}
    </p>
  );
}
