import { type Clock, onClockStep } from '@flotilla/base';
import type { Runnable } from '@flotilla/controller-kit';

/** Runs a controller whose delays come from the wall clock, and calls `requeueAll` after each step of that clock. */
export function followingClockSteps(run: Runnable, clock: Clock, requeueAll: () => void): Runnable {
  return (signal) => run(signal).finally(onClockStep(clock, requeueAll));
}
