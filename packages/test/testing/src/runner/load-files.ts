// The entry point of a test process. Its arguments are test files.
import { createRequire, enableCompileCache } from 'node:module';
import { after, afterEach, before, describe } from 'node:test';
import { pathToFileURL } from 'node:url';
import { failureDetails, runCleanups } from '../runner-hooks.ts';
import { compileCache } from './compile-cache.ts';
import { markFileStart } from './file-times.ts';

/** How long sockets, timers and child processes may take to close after the last test. */
const exitDeadlineMs = 20_000;

enableCompileCache(compileCache);

const files = process.argv.splice(2);

afterEach(async (context) => {
  if (!('error' in context) || !context.error) return;
  for (const text of await failureDetails()) console.log(`\nAfter the failure of "${context.name}":\n${text}`);
});

if (files.length === 1) {
  await import(pathToFileURL(files[0] ?? '').href);
} else {
  // `require` evaluates a module synchronously, so its tests and hooks belong to the suite of its file.
  const require = createRequire(import.meta.url);
  for (const file of files)
    describe(file, () => {
      before(markFileStart);
      require(file);
    });
}

// Register the shared cleanup last, so that it runs after the test files' own `after` hooks.
after(() => runCleanups().finally(() => setTimeout(exitWithLeak, exitDeadlineMs).unref()));

function exitWithLeak(): void {
  console.error(`The tests have finished, but these keep the process alive: ${process.getActiveResourcesInfo().join(', ')}`);
  process.exit(1);
}
