import { setFlagsFromString } from 'node:v8';

const startupMs = 5_000;

/** Sets a V8 flag once the process has loaded its modules, because with a changed flag V8 rejects their cached code. */
export function setV8FlagAfterStartup(flag: string): void {
  setTimeout(setFlagsFromString, startupMs, flag).unref();
}
