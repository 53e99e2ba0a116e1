import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { drafts } from './drafts.ts';

const reloadAfterMs = 5_000;
const hasLostCode = signal(false);

/** For the `catch` of a dynamic import. A browser may never request that file again, and an upgrade renames it. */
export function codeFailed(): never {
  hasLostCode.value = true;
  throw new Error('A part of the dashboard failed to load. The page reloads once no unsaved edit or terminal is open.');
}

/** Reloads the page after `codeFailed`, when the server responds and the user would lose nothing. */
export function useReloadForCode(isConnected: boolean): void {
  const isDue = hasLostCode.value && isConnected;
  useEffect(() => {
    if (!isDue) return undefined;
    const timer = setInterval(async () => {
      const response = await fetch('/healthz').catch(() => undefined);
      if (response?.ok && drafts.peek().size === 0 && document.querySelector('iframe') === null) location.reload();
    }, reloadAfterMs);
    return () => clearInterval(timer);
  }, [isDue]);
}
