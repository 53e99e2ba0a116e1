import { useRef, useState } from 'preact/hooks';
import { fetchFromServer } from '../api/api.ts';
import { useLoad } from '../api/use-poll.ts';
import { changes, type Member, memberName } from './raft-changes.ts';

const everyMs = 700;
/** The number of log entries drawn. */
const shownEntries = 40;
const eventsMax = 30;

/** The live Raft state: each member's role, term, log position and vote. */
export function RaftView() {
  const [said, setSaid] = useState<readonly string[]>([]);
  const before = useRef<readonly Member[]>([]);
  const load = async (signal: AbortSignal) => {
    const now = await fetchFromServer<readonly Member[]>('/raft/members', { signal });
    const time = new Date().toLocaleTimeString([], {
      hour: 'numeric',
      minute: '2-digit',
      second: '2-digit',
      fractionalSecondDigits: 1,
    });
    const news = changes(before.current, now).map((text) => `${time} ${text}`);
    before.current = now;
    if (news.length > 0) setSaid((lines) => [...news.toReversed(), ...lines].slice(0, eventsMax));
    return now;
  };
  const { value: members = [], error } = useLoad('members', load, everyMs);

  const last = Math.max(0, ...members.map(({ state }) => state?.log['last'] ?? 0));
  return (
    <section class="raft">
      <h1>Raft</h1>
      <p class="quiet">
        The store's members agree on one log. The leader of a term appends entries, and an entry is committed once a majority has
        it. Kill the leader on the overview's map, or with "flotilla lab kill", to see an election. Each box is one of the last
        entries: solid if it is committed, tinted if it is only written, and empty if the member lacks it.
      </p>
      {error !== undefined && <p class="problem">{error.message}</p>}
      {members.map(({ address, name = address, state }) => (
        <article key={address} class={state?.role ?? 'away'} aria-label={`Member ${name}`}>
          <h2>
            {name} <b>{state?.role ?? 'unreachable'}</b>
          </h2>
          {state !== undefined && (
            <>
              <p>
                term <b>{state.term}</b>, last index <b>{state.log['last']}</b>, committed <b>{state.log['committed']}</b>
                {state.votedFor !== undefined && `, voted for ${memberName(members, state.votedFor)}`}
              </p>
              <LogStrip log={state.log} last={last} />
            </>
          )}
        </article>
      ))}
      <h2>Events, newest first</h2>
      {said.length === 0 && <p class="quiet">No elections since this view was opened.</p>}
      <div class="news" role="log">
        {said.map((line) => (
          <div key={line}>{line}</div>
        ))}
      </div>
    </section>
  );
}

/**
 * The tail of a member's Raft log, showing which entries are committed, only written, or missing.
 */
function LogStrip({ log, last }: { readonly log: Readonly<Record<string, number>>; readonly last: number }) {
  const places = Array.from({ length: shownEntries }, (_, i) => last - shownEntries + 1 + i).filter((index) => index > 0);
  const stateOf = (index: number) => {
    if (index > (log['last'] ?? 0)) return '';
    return index > (log['committed'] ?? 0) ? 'written' : 'committed';
  };
  return (
    <div class="strip" role="img" aria-label={`Last log index ${log['last']} of ${last}`}>
      {places.map((index) => (
        <i key={index} class={stateOf(index)} title={String(index)} />
      ))}
    </div>
  );
}
