/** The parts of a summary, which the list, the overview and an application's page show alike. */

import type { ListedApplication } from '../../../src/applications/report-types.ts';
import { Age } from '../shell/age-text.tsx';
import { bytesText } from '../usage/usage-values.ts';

type Props = { readonly application: ListedApplication };

/** In the order of urgency. Each has its own sign, so that color is not the only difference. */
const healthTexts: Readonly<Record<ListedApplication['health'], readonly [sign: string, text: string]>> = {
  crashing: ['↻', 'Crashing'],
  failing: ['✕', 'Failing'],
  unknown: ['?', 'Not checked'],
  starting: ['…', 'Starting'],
  healthy: ['✓', 'Healthy'],
  stopped: ['■', 'Stopped'],
  removed: ['–', 'Removed'],
};

const resultTexts: Readonly<Record<NonNullable<ListedApplication['lastRelease']>['result'], string>> = {
  good: '',
  unfinished: ' unfinished',
  failed: ' failed',
  undone: ' failed, put back',
  withdrawn: ' withdrawn',
  removed: ' removal',
  unreadable: ' unreadable',
};

export function needsAttention({ health }: ListedApplication): boolean {
  return ['crashing', 'failing', 'unknown'].includes(health);
}

export function byUrgency(applications: readonly ListedApplication[]): readonly ListedApplication[] {
  const order = Object.keys(healthTexts);
  return applications.toSorted((a, b) => order.indexOf(a.health) - order.indexOf(b.health));
}

/** An application whose last check failed is not known to be healthy any more. */
export function asOutdated(application: ListedApplication): ListedApplication {
  return application.health === 'healthy' ? { ...application, health: 'unknown' } : application;
}

export function HealthBadge({ application: { health } }: Props) {
  const [sign, text] = healthTexts[health];
  return (
    <span class={`health is-${health}`}>
      <span aria-hidden="true">{sign}</span> {text}
    </span>
  );
}

export function Urls({ urls }: { readonly urls: readonly string[] }) {
  return urls.map((url) => (
    <div key={url}>
      {/^https?:\/\//.test(url) ? (
        <a href={url} target="_blank" rel="noreferrer">
          {url.replace(/\/$/, '')}
        </a>
      ) : (
        url
      )}
    </div>
  ));
}

export function replicasText(replicas: ListedApplication['pods']): string {
  return replicas === undefined ? '–' : `${replicas.ready} of ${replicas.wanted}`;
}

export function sizeText(bytes: number | undefined): string {
  if (bytes === undefined) return '–';
  return bytes > 0 && bytes < 2 ** 20 ? '< 1 MiB' : bytesText(bytes);
}

export function ErrorShare({ application: { traffic, errorShare } }: Props) {
  if (traffic === undefined) return <>–</>;
  const title = `${traffic.errors} of ${traffic.requests} requests in the last hour got a server error`;
  return (
    <span title={title} class={traffic.errors >= traffic.requests / 100 ? 'warning' : ''}>
      {errorShare}
    </span>
  );
}

export function LastRelease({ application: { lastRelease } }: Props) {
  if (lastRelease === undefined) return <>–</>;
  const { number, result, time = '' } = lastRelease;
  return (
    <span class={['failed', 'undone', 'unreadable'].includes(result) ? 'problem' : ''}>
      {`#${number}${resultTexts[result]}, `}
      <Age sinceMs={Date.parse(time)} /> ago
    </span>
  );
}
