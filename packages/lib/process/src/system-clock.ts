import { randomFillSync } from 'node:crypto';
import { type Cancel, type Clock, type Random, timerMsMax } from '@flotilla/base';

/** The real clock. */
export const systemClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  after(delayMs, fn) {
    if (delayMs > timerMsMax) return inParts(delayMs, fn);
    // Node.js prints a warning for a negative delay, which a deadline that has just passed gives.
    const timer = setTimeout(fn, Math.max(0, delayMs));
    return () => clearTimeout(timer);
  },
  afterIo(fn) {
    setImmediate(fn);
  },
};

function inParts(delayMs: number, fn: () => void): Cancel {
  let cancel = systemClock.after(timerMsMax, () => {
    cancel = systemClock.after(delayMs - timerMsMax, fn);
  });
  return () => cancel();
}

/** A buffer of random numbers. It is filled in bulk, because each refill costs a system call regardless of its size. */
const words = new Uint32Array(256);
let wordsLeft = 0;

/** Cryptographically secure randomness, for names and jitter that must not be predictable. */
export const systemRandom: Random = {
  next() {
    if (wordsLeft === 0) {
      randomFillSync(words);
      wordsLeft = words.length;
    }
    wordsLeft -= 1;
    return (words[wordsLeft] ?? 0) / 2 ** 32;
  },
};
