import { useEffect, useState } from 'preact/hooks';
import { api, type KubeObject } from '../api/api.ts';
import { apiPath, type Resource } from '../api/resources.ts';
import { draftAt, setDraft } from '../shell/drafts.ts';
import { objectPath } from '../shell/routing.tsx';
import { applyEdit } from './apply-edit.ts';
import { type DiffLine, diffLines } from './diff.ts';
import { Difference } from './difference.tsx';
import { comparableText, objectText } from './object-text.ts';
import { refusalText } from './refusal-text.ts';
import { YamlEditor } from './yaml-editor.tsx';

interface YamlTabProps {
  readonly resource: Resource;
  readonly object: KubeObject;
  readonly reload: () => void;
}

/** A version of the object, and the text into which the user has turned it. */
interface Edit {
  readonly base: KubeObject;
  readonly baseText: string;
  readonly text: string;
  /** While the text is being applied it is read-only, because a further edit would have an outdated base. */
  readonly isApplying?: boolean;
}

/** The result of sending `text`. */
type Outcome = { readonly text: string } & (
  | { readonly is: 'pending' | 'applied' }
  | { readonly is: 'previewed'; readonly lines: readonly DiffLine[] }
  | { readonly is: 'refused'; readonly message: string }
  | {
      readonly is: 'conflict';
      readonly paths: readonly string[];
      readonly latest: KubeObject;
      readonly theirs: readonly DiffLine[] | undefined;
      readonly ours: readonly DiffLine[];
    }
);

async function uneditedOf(base: KubeObject): Promise<Edit> {
  const text = await objectText(base);
  return { base, baseText: text, text };
}

async function diffOf(before: KubeObject, after: KubeObject): Promise<readonly DiffLine[]> {
  const withoutStatus = (object: KubeObject) => comparableText({ ...object, status: undefined });
  return diffLines(await withoutStatus(before), await withoutStatus(after));
}

/** Edits an object as YAML. A change is dry-run by the API server and shown as a diff before it can be applied. */
export function YamlTab({ resource, object, reload }: YamlTabProps) {
  const { namespace, name, resourceVersion } = object.metadata;
  const place = objectPath(resource, namespace, name, 'yaml');
  const draft = draftAt<Edit>(place);
  // What was last put into the editor.
  const [loaded, setLoaded] = useState(draft);
  const [loadError, setLoadError] = useState<Error>();
  const [outcome, setOutcome] = useState<Outcome>();
  const [unapplied, setUnapplied] = useState<readonly DiffLine[]>();
  const isApplying = draft?.isApplying === true;
  // The user left this tab during Apply, and has returned.
  const awaitsEarlierApply = isApplying && outcome?.is !== 'pending';

  // Load each new version of the object into the editor, unless the user has changed the text.
  useEffect(() => {
    uneditedOf(object).then((next) => draftAt(place) === undefined && setLoaded(next), setLoadError);
  }, [resourceVersion, awaitsEarlierApply]);
  if (loaded === undefined) return <p class={loadError ? 'problem' : 'quiet'}>{loadError?.message ?? 'Loading…'}</p>;

  const keep = (content: Edit) => setDraft(place, { title: `${resource.kind} ${name}`, base: content.base, content });
  const edit = (text: string) => {
    const { base, baseText } = draftAt<Edit>(place) ?? loaded;
    if (text === baseText) setDraft(place, undefined);
    else keep({ base, baseText, text });
  };
  const replaceText = (next: Edit, kept?: readonly DiffLine[]) => {
    setDraft(place, undefined);
    setLoaded(next);
    setUnapplied(kept);
    setOutcome(undefined);
    reload();
  };
  const outcomeOf = async ({ base, text }: Edit, dryRun: boolean): Promise<Outcome> => {
    const result = await applyEdit({ path: apiPath(resource, namespace, name), base, text, dryRun }, api);
    if ('conflicts' in result) {
      const { conflicts: paths, origin, latest } = result;
      const ours = diffLines(await objectText(origin ?? latest), text);
      return { is: 'conflict', text, paths, latest, ours, theirs: origin && (await diffOf(origin, latest)) };
    }
    if (dryRun) return { is: 'previewed', text, lines: await diffOf(result.before, result.after) };

    replaceText(await uneditedOf(result.after));
    return { is: 'applied', text };
  };
  const send = (dryRun: boolean) => async () => {
    if (draft === undefined) return;
    const { text } = draft;
    setOutcome({ is: 'pending', text });
    if (!dryRun) keep({ ...draft, isApplying: true });
    const refusal = ({ message }: Error): Outcome => ({ is: 'refused', text, message: refusalText(message, text) });
    const result = await outcomeOf(draft, dryRun).catch(refusal);
    if (!dryRun && draftAt(place) !== undefined) keep(draft);
    setOutcome(result);
  };

  const isPreviewed = outcome?.is === 'previewed' && outcome.text === draft?.text;
  const isIdle = draft === undefined || isApplying || outcome?.is === 'pending';
  return (
    <section class="yaml">
      <div class="bar">
        <button type="button" disabled={isIdle} onClick={send(true)}>
          Dry run
        </button>
        <button type="button" disabled={!isPreviewed} aria-describedby="apply-hint" onClick={send(false)}>
          Apply
        </button>
        <button type="button" disabled={isIdle} onClick={async () => replaceText(await uneditedOf(object))}>
          Discard
        </button>
        <span id="apply-hint" role="status" class={outcome?.is === 'applied' && draft === undefined ? 'fine' : 'quiet'}>
          {!isPreviewed && hintOf(outcome, draft)}
        </span>
      </div>
      {outcome?.is === 'refused' && (
        <p class="problem" role="alert">
          {outcome.message}
        </p>
      )}
      {outcome?.is === 'conflict' && (
        <>
          <div class="bar">
            <span class="problem" role="alert">
              {`Conflict: ${conflictText(outcome.paths)}. Nothing was applied.`}
            </span>
            <button
              type="button"
              onClick={async () => {
                const typedSince = diffLines(outcome.text, draft?.text ?? outcome.text);
                replaceText(await uneditedOf(outcome.latest), [...outcome.ours, ...typedSince]);
              }}
            >
              Load latest version
            </button>
          </div>
          {outcome.theirs !== undefined && <Difference lines={outcome.theirs} title="Changed in the cluster" />}
        </>
      )}
      {unapplied !== undefined && <Difference lines={unapplied} title="Your unapplied edit" />}
      {isPreviewed && <Difference lines={outcome.lines} title="Dry run result" />}
      <YamlEditor resource={resource} loaded={loaded} isReadOnly={isApplying} onChange={edit} />
    </section>
  );
}

function conflictText(paths: readonly string[]): string {
  if (paths.includes('metadata.uid')) return 'the object was deleted and created again while you were editing';
  if (paths.includes('metadata.resourceVersion')) return 'the text has the resourceVersion of an older copy of the object';
  return `${paths.join(', ')} changed in the cluster while you were editing`;
}

/** Why Apply is disabled. */
function hintOf(outcome: Outcome | undefined, draft: Edit | undefined): string {
  if (draft?.isApplying) return 'Applying. The text is read-only until the API server responds…';
  if (outcome?.is === 'pending') return 'Waiting for the API server…';
  if (draft === undefined) return outcome?.is === 'applied' ? 'Applied.' : 'Nothing to apply: the text is unchanged.';
  if (outcome?.is === 'conflict') return 'To apply, load the latest version and repeat your edit.';
  if (outcome?.is === 'refused') return 'To apply, fix the error below and select Dry run again.';
  return 'To apply, select Dry run first.';
}
