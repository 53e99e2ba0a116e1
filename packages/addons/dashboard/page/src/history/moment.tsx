import { useState } from 'preact/hooks';
import { ageText } from '../age.ts';
import { clusterNowMs } from '../api/cluster-clock.ts';
import { currentUrl, setQuery } from '../shell/routing.tsx';
import { useNowMs } from '../use-now.ts';
import type { Moment } from './history.ts';

/** How far back the user can go. A cluster created by `flotilla up` retains old revisions for this long. */
const secondsMax = 3_600;
const stepSeconds = 10;
/** How far back the History button initially goes. */
const firstStepMs = 60_000;

/** The past time that the dashboard shows, from the URL's `at` parameter; undefined for now. */
export function selectedTime(): number | undefined {
  const at = Number(currentUrl.value.searchParams.get('at') ?? '');
  return Number.isSafeInteger(at) && at > 0 ? at : undefined;
}

/** Adds the current `at` parameter to a link, so that the next view shows the same time. */
export function withSelectedTime(path: string): string {
  const at = selectedTime();
  return at === undefined ? path : `${path}${path.includes('?') ? '&' : '?'}at=${at}`;
}

/**
 * Switches between the live state and an earlier time.
 * @param moment what the view has found for the selected time
 */
export function TimePicker({ moment }: { readonly moment?: Moment | undefined }) {
  const nowMs = useNowMs();
  const at = moment?.isOldest ? moment.atMs : selectedTime();
  // The passing time must not move the slider while it is dragged.
  const [dragged, setDragged] = useState<number>();
  const show = (atMs: number) => setQuery({ at: String(atMs), revision: '' });
  if (at === undefined) {
    return (
      <button type="button" title="Show an earlier state" onClick={() => show(clusterNowMs() - firstStepMs)}>
        History
      </button>
    );
  }

  const ago = Math.round((nowMs - at) / 1_000);
  const position = dragged ?? -ago;
  return (
    <span class="moment">
      <input
        type="range"
        min={-secondsMax}
        max={0}
        step={stepSeconds}
        value={position}
        aria-label="Point in time"
        aria-valuetext={`${ageText(ago)} ago`}
        onInput={(event) => setDragged(Number(event.currentTarget.value))}
        onChange={(event) => {
          setDragged(undefined);
          show(clusterNowMs() + Number(event.currentTarget.value) * 1_000);
        }}
      />
      <b role="status">{`As of ${new Date(at).toLocaleTimeString()}`}</b>
      <span>{`${ageText(ago)} ago`}</span>
      <button type="button" onClick={() => setQuery({ at: '', revision: '' })}>
        Now
      </button>
      {moment?.isOldest && (
        <span class="notice">This is the oldest time that the cluster keeps; you asked for an earlier one.</span>
      )}
    </span>
  );
}
