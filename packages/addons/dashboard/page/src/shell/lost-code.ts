import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { drafts } from './drafts.ts';

const reloadAfterMs = 5_000;
/** A file may fail again after a reload, so the tab remembers the time of the last one. */
const reloadPauseMs = 10 * 60_000;
const reloadedKey = 'flotilla-reloaded';
const hasLostCode = signal(false);

/** For the `catch` of a dynamic import. A browser may never request that file again, and an upgrade renames it. */
export function codeFailed(): never {
  hasLostCode.value = true;
  throw new Error(
    'A part of the dashboard failed to load. Reload the page. It does so by itself at most every 10 minutes, and never during an edit, a terminal session or an action.',
  );
}

/** Reloads the page after `codeFailed`, when the server responds and the user would lose nothing. */
export function useReloadForCode(isConnected: boolean): void {
  const isDue = hasLostCode.value && isConnected;
  useEffect(() => {
    if (!isDue) return undefined;
    const timer = setInterval(async () => {
      if (Date.now() - Number(sessionStorage.getItem(reloadedKey)) < reloadPauseMs) return;
      const response = await fetch('/healthz').catch(() => undefined);
      const isInUse = drafts.peek().size > 0 || document.querySelector('iframe, [data-running]') !== null;
      if (!response?.ok || isInUse) return;
      sessionStorage.setItem(reloadedKey, String(Date.now()));
      location.reload();
    }, reloadAfterMs);
    return () => clearInterval(timer);
  }, [isDue]);
}
