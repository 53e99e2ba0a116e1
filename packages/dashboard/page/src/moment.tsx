import { ageText } from './age.js';
import { place, setQuery } from './routing.js';

/** As long as a cluster of `flotilla up` remembers. */
const secondsMax = 3_600;
const stepSeconds = 10;
/** Where one begins to look back. */
const firstStepMs = 60_000;

/** The moment that the page shows instead of now, from its address. */
export function shownMoment(): number | undefined {
  const at = Number(place.value.searchParams.get('at') ?? '');
  return Number.isSafeInteger(at) && at > 0 ? at : undefined;
}

/** Goes on in the same moment: for the addresses of other views. */
export function inTheSameMoment(path: string): string {
  const at = shownMoment();
  return at === undefined ? path : `${path}${path.includes('?') ? '&' : '?'}at=${at}`;
}

/** Chooses between now and what the cluster remembers. */
export function MomentChoice() {
  const at = shownMoment();
  const show = (atMs: number) => setQuery({ at: String(atMs) });
  if (at === undefined) {
    return (
      <button type="button" title="Show an earlier state" onClick={() => show(Date.now() - firstStepMs)}>
        History
      </button>
    );
  }
  const ago = Math.round((Date.now() - at) / 1_000);
  return (
    <span class="moment">
      <input
        type="range"
        min={-secondsMax}
        max={0}
        step={stepSeconds}
        value={-ago}
        aria-label="Point in time"
        aria-valuetext={`${ageText(ago)} ago`}
        onChange={(event) => show(Date.now() + Number(event.currentTarget.value) * 1_000)}
      />
      <b role="status">
        As of {new Date(at).toLocaleTimeString()}, {ageText(ago)} ago
      </b>
      <button type="button" onClick={() => setQuery({ at: '' })}>
        Now
      </button>
    </span>
  );
}
