import type { ApplicationReport, Release } from '../../../src/applications/report-types.ts';
import { shortenHashes } from '../objects/template-changes.ts';
import { Command } from '../shell/command.tsx';

const resultTexts: Readonly<Record<Release['result'], string>> = {
  good: 'succeeded',
  unfinished: 'is running, or was interrupted',
  failed: 'failed, and has left changes',
  undone: 'failed, and was put back',
  withdrawn: 'withdrawn by a rollback',
  removed: 'removed the application',
};

export function Releases({ report }: { readonly report: ApplicationReport }) {
  const { releases, recordWarnings, areRecordsHidden } = report;
  const none = areRecordsHidden
    ? 'The releases are hidden: their records are Secrets, which you may not list in this namespace.'
    : 'No release is recorded that can be read.';
  // A rollback stands for the release to which it returned, so the way back leads to one before that.
  const current = releases.find(({ isInPlace }) => isInPlace);
  const position = current?.returnsTo ?? current?.number ?? Number.POSITIVE_INFINITY;
  const suggested = releases.find(({ result, number, returnsTo }) => result === 'good' && (returnsTo ?? number) < position);
  return (
    <section aria-label="Releases">
      <h2>Releases</h2>
      {recordWarnings.map((warning) => (
        <p key={warning} class="problem">{`Warning: ${warning}.`}</p>
      ))}
      {releases.length === 0 && <p class="quiet">{none}</p>}
      {releases.map((release) => (
        <ReleaseCard key={release.number} release={release} isSuggested={release === suggested} />
      ))}
    </section>
  );
}

function originText({ origin, returnsTo }: Release): string | undefined {
  if (origin === 'found') return 'A state that was made without flotilla deploy, and recorded at this time';
  if (origin !== 'rollback') return undefined;
  return returnsTo === undefined ? 'A rollback' : `A rollback to release ${returnsTo}`;
}

function ReleaseCard({ release, isSuggested }: { readonly release: Release; readonly isSuggested: boolean }) {
  const { number, result, time, user, commit, images, isInPlace, wayBack } = release;
  const origin = originText(release);
  const hasFailed = result === 'failed' || result === 'undone';
  return (
    <article class={isInPlace ? 'release current' : 'release'} aria-label={`Release ${number}`}>
      <h3>
        {`Release ${number} `}
        <span class={hasFailed ? 'problem' : 'quiet'}>{isInPlace ? 'current' : resultTexts[result]}</span>
      </h3>
      {origin !== undefined && <p>{origin}</p>}
      <dl>
        <dt>Time</dt>
        <dd>{new Date(time).toLocaleString()}</dd>
        <dt>User</dt>
        <dd>{user ?? <span class="quiet">not recorded</span>}</dd>
        <dt>Commit</dt>
        <dd>{commit ?? <span class="quiet">not recorded</span>}</dd>
        <dt>Images</dt>
        <dd>{shortenHashes(images.join(', ')) || 'none'}</dd>
        {release.origin !== 'removal' && (
          <>
            <dt>Changes</dt>
            <dd>
              <Changes changes={release.changes} />
            </dd>
          </>
        )}
      </dl>
      {wayBack !== undefined && (
        <details open={isSuggested}>
          <summary>{`Go back to release ${number}`}</summary>
          <Command text={wayBack} />
          <p class="quiet">
            Add <code>--dry-run</code> to see the plan first. A rollback does not undo a migration.
          </p>
        </details>
      )}
    </article>
  );
}

const actionTexts = { create: 'Created', add: 'Took over', update: 'Changed', remove: 'Removed' } as const;

function Changes({ changes }: Pick<Release, 'changes'>) {
  if (changes === undefined) return <span class="quiet">unknown, because the record before it is not available</span>;
  if (changes.length === 0) return <span class="quiet">none</span>;

  const objectsOf = (wanted: keyof typeof actionTexts) => changes.filter(({ action }) => action === wanted);
  return (
    <ul>
      {objectsOf('update').map(({ object, details, images }) => (
        <li key={object}>
          {`${actionTexts.update} ${object}${details.length > 0 ? `: ${details.join(', ')}` : ''}`}
          {images.length > 0 && <span class="quiet">{` (now ${shortenHashes(images.join(', '))})`}</span>}
        </li>
      ))}
      {(['create', 'add', 'remove'] as const).map((action) => {
        const names = objectsOf(action).map(({ object }) => object);
        return names.length > 0 && <li key={action}>{`${actionTexts[action]} ${names.join(', ')}`}</li>;
      })}
    </ul>
  );
}
