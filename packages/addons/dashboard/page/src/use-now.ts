import { useEffect, useState } from 'preact/hooks';
import { clusterNowMs } from './api/cluster-clock.ts';

/**
 * Renders the component again at an interval, while the tab is visible.
 * @returns a number that changes each time
 */
export function useTick(everyMs: number): number {
  const [tick, setTick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => document.visibilityState === 'visible' && setTick((before) => before + 1), everyMs);
    return () => clearInterval(timer);
  }, [everyMs]);
  return tick;
}

/** The cluster's current time, for a component that shows ages. */
export function useNowMs(): number {
  useTick(1_000);
  return clusterNowMs();
}
