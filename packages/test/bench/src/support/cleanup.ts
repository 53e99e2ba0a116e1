import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** How long an interrupted program may clean up. */
const abortTimeoutMs = 120_000;

const cleanups: (() => unknown)[] = [];
let unwinding: Promise<unknown> = Promise.resolve();

/** Runs `cleanUp` when the innermost scope ends. */
export function defer(cleanUp: () => unknown): void {
  cleanups.push(cleanUp);
}

/** Defers `stop` for a resource that is still starting, so that an interrupt during its start does not leak it. */
export function managed<T>(starting: Promise<T>, stop: (resource: T) => unknown): Promise<T> {
  defer(() => starting.then(stop, () => {})); // the caller gets the error of a failed start
  return starting;
}

/** Runs `work`, and then what it deferred, in reverse order. Scopes may nest, but must not run concurrently. */
export async function scoped<T>(work: () => Promise<T>): Promise<T> {
  const depth = cleanups.length;
  try {
    return await work();
  } finally {
    await unwind(depth);
  }
}

/** Runs a program in the outermost scope. A signal or an uncaught error ends all scopes, and exits with 1. */
export async function runProgram(main: () => Promise<unknown>): Promise<void> {
  const abort = () => {
    setTimeout(() => process.exit(1), abortTimeoutMs);
    void unwind(0).then(() => process.exit(1));
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, abort);
  process.on('uncaughtException', (error) => {
    console.error(error);
    abort();
  });
  process.setMaxListeners(0); // every server adds an exit handler
  await scoped(main);
}

/** Creates a directory that is deleted when the scope ends. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-bench-'));
  defer(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** A failed cleanup fails the program, but neither skips the others nor hides the error that ended the scope. */
function unwind(depth: number): Promise<unknown> {
  unwinding = unwinding.then(async () => {
    while (cleanups.length > depth) {
      try {
        await cleanups.pop()?.();
      } catch (error) {
        console.error('error: failed to clean up:', error);
        process.exitCode = 1;
      }
    }
  });
  return unwinding;
}
