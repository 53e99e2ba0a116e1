import { mebibytesQuantity } from '@flotilla/base';
import { type ApplicationSummary, errorShareText } from '@flotilla/deploy/summary';
import type { LastRelease, ListedRelease } from '@flotilla/records';
import { renderColumns } from '../columns.ts';

const resultTexts: Readonly<Record<LastRelease['result'], string>> = {
  unfinished: 'unfinished',
  good: 'good',
  failed: 'failed',
  undone: 'failed, put back',
  withdrawn: 'withdrawn',
  removed: 'removed',
  unreadable: 'unreadable',
};

/** A table, and below it a line for each application whose state needs a reason. */
export function renderSummaries(summaries: readonly ApplicationSummary[], showsNamespace: boolean): string {
  const rows = summaries.map(({ namespace, name, health, pods, memoryBytes, traffic, lastRelease, urls }) => ({
    ...(showsNamespace && { NAMESPACE: namespace }),
    APP: name,
    HEALTH: health,
    READY: pods === undefined ? '-' : `${pods.ready}/${pods.wanted}`,
    MEMORY: memoryBytes === undefined ? '-' : mebibytesQuantity(memoryBytes, Math.ceil),
    ERRORS: traffic === undefined ? '-' : errorShareText(traffic),
    RELEASE: lastRelease === undefined ? '-' : `${lastRelease.number} (${resultTexts[lastRelease.result]})`,
    URLS: urls.join(',') || '-',
  }));
  const causes = summaries.flatMap(({ namespace, name, health, cause }) => {
    const next = ['crashing', 'failing'].includes(health) ? `. See: flotilla why -n ${namespace} --app ${name}` : '';
    return cause === undefined || health === 'stopped' ? [] : `${showsNamespace ? `${namespace}/` : ''}${name}: ${cause}${next}`;
  });
  // A cause can quote what a user has written into an object.
  const text = [renderColumns(rows), ...(causes.length > 0 ? ['', ...causes.map((line) => line.replaceAll('\n', ' '))] : [])];
  return text.join('\n').replace(/[^\P{Cc}\n]/gu, '');
}

export function renderReleases(releases: readonly ListedRelease[]): string {
  return renderColumns(releases.map(rowOf));
}

function rowOf({ app, number, result, origin, returnsTo, time, user, commit, images }: ListedRelease): Record<string, string> {
  const notes = [resultTexts[result]];
  if (origin === 'found') notes.push('made without a record');
  if (returnsTo !== undefined) notes.push(`same as ${returnsTo}`);
  return {
    APP: app,
    NUMBER: String(number),
    TIME: time.replace(/\.\d+/, ''),
    USER: user ?? '-',
    COMMIT: commit ?? '-',
    RESULT: notes.join(', '),
    IMAGES: images.map((image) => image.replace(/@sha256:(.{12}).*/, '@$1')).join(','),
  };
}
