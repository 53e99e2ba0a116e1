import { jsonText } from '@flotilla/api';
import { errorMessage, pick, type Random, seededRandom } from '@flotilla/base';

/** A decoder to fuzz. */
export interface Target<Input = unknown> {
  readonly name: string;
  /** Generates an input, using `random` as the only source of randomness. */
  input(random: Random): Input;
  /** Runs the decoder under test. It may throw only errors for which `refuses` returns true. */
  decode(input: Input): unknown;
  /** Whether the error is the decoder's regular rejection of invalid input. */
  refuses(error: unknown): boolean;
}

/**
 * The longest that decoding a few kilobytes may block the event loop, allowing for a busy machine.
 */
const decodeMsMax = 5_000;

/** A fuzzing failure, with the information needed to reproduce it. */
export class FuzzFailure extends Error {
  override readonly name = 'FuzzFailure';
}

/**
 * Feeds `cases` inputs to randomly chosen decoders. The same seed generates the same inputs.
 * @throws FuzzFailure if a decoder throws an unexpected error, takes too long or pollutes a
 * prototype
 */
export async function attack(targets: readonly Target[], seed: number, cases: number): Promise<void> {
  const random = seededRandom(seed);
  const inherited = inheritedNames();
  for (let i = 0; i < cases; i++) {
    const target = pick(random, targets);
    const input = target.input(random);
    const problem = await problemOf(target, input);
    const polluted = inheritedNames() !== inherited;
    if (problem === undefined && !polluted) continue;
    const what = problem ?? 'changes what all objects inherit';
    throw new FuzzFailure(`seed ${seed}, case ${i}, ${target.name}: ${what}\n${shown(input)}`);
  }
}

async function problemOf(target: Target, input: unknown): Promise<string | undefined> {
  const startMs = performance.now();
  try {
    await target.decode(input);
  } catch (error) {
    if (!target.refuses(error)) return error instanceof Error ? (error.stack ?? error.message) : errorMessage(error);
  }
  const tookMs = performance.now() - startMs;
  return tookMs > decodeMsMax ? `takes ${Math.round(tookMs)} ms` : undefined;
}

function inheritedNames(): string {
  return [Object.prototype, Array.prototype, Function.prototype, String.prototype]
    .flatMap((prototype) => Object.getOwnPropertyNames(prototype))
    .join();
}

function shown(input: unknown): string {
  const text = typeof input === 'string' ? input : jsonText(input);
  return text.length > 4_000 ? `${text.slice(0, 4_000)} … ${text.length} characters` : text;
}
