import { signal } from '@preact/signals';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { fetchFromServer } from './api.ts';
import { type Polled, Poller, type PollTask } from './poller.ts';

export { isDenied } from './api.ts';

/** The states of the running loads, by key. */
const running = signal<ReadonlyMap<string, { readonly value: Polled<unknown> }>>(new Map());

export interface PollState<T> extends Polled<T> {
  readonly refresh: () => void;
}

/**
 * How a view reads anything that it does not watch. Failures are retried, a slow API is given time, and the page shows
 * the age of a value that cannot be refreshed.
 * @param key names what is loaded; a value is shown only under its own key. Undefined loads nothing.
 * @param everyMs by default, it loads until the first success
 * @param revision a change of this value causes another request
 */
export function useLoad<T>(
  key: string | undefined,
  load: PollTask<T>['load'],
  everyMs: PollTask<T>['everyMs'] = Infinity,
  revision?: unknown,
): PollState<T> {
  const poller = useMemo(() => new Poller({ load, everyMs }), [key]);
  poller.task = { load, everyMs };
  const started = useRef<Poller<T>>(undefined);

  useEffect(() => {
    if (started.current === poller) poller.invalidate();
  }, [revision]);
  useEffect(() => {
    if (key === undefined) return undefined;
    const stop = poller.start();
    started.current = poller;
    running.value = new Map(running.peek()).set(key, poller.state);
    return () => {
      running.value = new Map([...running.peek()].filter(([, state]) => state !== poller.state));
      started.current = undefined;
      stop();
    };
  }, [poller]);

  return { ...poller.state.value, refresh: () => started.current?.refresh() };
}

/** `useLoad` for one path of the dashboard's server. */
export function usePoll<T>(path: string | undefined, everyMs: number, revision?: unknown): PollState<T> {
  return useLoad(path, (signal) => fetchFromServer<T>(path ?? '', { signal }), everyMs, revision);
}

/** The last response for a path that another view is polling. It sends no request. */
export function polledElsewhere<T>(path: string): T | undefined {
  return running.value.get(path)?.value.value as T | undefined; // The cast is unchecked: the caller declares the response type.
}
