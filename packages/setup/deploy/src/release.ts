import type { ImagePlan, ImageRequest } from './images.js';
import { kindOf } from './objects.js';
import { planRelease } from './plan/plan.js';
import { renderPlan } from './plan/render.js';
import type { Plan, Step } from './plan/step.js';
import { type Input, mainNamespaces, resolveTargets } from './plan/targets.js';
import { confirmRelease, restartLines, wayBackLines } from './run/aftermath.js';
import { causeLines } from './run/failure.js';
import { runSteps } from './run/run-steps.js';
import { type Locked, type SessionOptions, withSession } from './run/with-session.js';
import { awaitSite } from './site/site.js';

interface ReleaseOptions extends SessionOptions, Input {
  planImages(request: ImageRequest): Promise<ImagePlan>;
}

/**
 * Plans a release, carries it out, and prints the result.
 * @returns whether it succeeded
 * @throws ConfigError, StatusError or ConnectionError before anything has changed; the signal's reason
 */
export async function release(options: ReleaseOptions): Promise<boolean> {
  const { client, signal } = options;
  const startMs = client.clock.monotonicMs();
  const targets = await resolveTargets(client, options, signal);

  return withSession(options, mainNamespaces(targets), async (session) => {
    for (const target of targets) {
      for (const name of [target.name, target.namespace ?? '']) session.redactor.addName(name);
      if (kindOf(target) === 'Secret') session.redactor.addSecret(target.object);
    }

    const images = await options.planImages({
      client,
      objects: targets.map(({ object }) => object),
      history: { sources: {}, releases: [] },
      signal: session.signal,
    });
    try {
      const pinned = targets.map((target) => ({ ...target, object: images.pin(target.object) }));
      const plan = await planRelease(session, pinned);

      const warnings = plan.warnings.map((warning) => session.redactor.message(warning));
      const unchecked = [...session.unlocked, ...images.unchecked, ...plan.unchecked];
      for (const line of renderPlan(session.home, { ...plan, warnings, unchecked }, images.lines)) session.print(line);
      if (options.isDryRun) {
        for (const line of restartLines(session, plan.steps)) session.print(line);
        return true;
      }

      await images.load(session.signal);
      return await carryOut(session, plan, options, startMs);
    } finally {
      images.dispose();
    }
  });
}

async function carryOut(
  session: Locked,
  { steps }: Plan,
  { signal, printError }: ReleaseOptions,
  startMs: number,
): Promise<boolean> {
  const { clock } = session.client;
  const hasWork = steps.some(({ action }) => action !== 'keep');
  if (hasWork) session.print('');

  const written: Step[] = [];
  const lockNewNamespace = async (step: Step) => {
    if (kindOf(step) === 'Namespace') await session.lockCreated(step.name);
  };
  try {
    await runSteps(session, steps, written, lockNewNamespace);
    const { urls, warnings } = await awaitSite(session, steps);
    await confirmRelease(session, steps);

    if (hasWork) session.print(`\nReleased in ${Math.ceil((clock.monotonicMs() - startMs) / 1_000)}s.`);
    const warningLines = warnings.map((warning) => `Warning: ${warning}`);
    for (const line of [...warningLines, ...restartLines(session, steps), ...urls]) session.print(line);
    return true;
  } catch (error) {
    const restarts = restartLines(session, written);
    if (signal.aborted) {
      printError(['\nInterrupted. Repeat the command to continue.', ...restarts].join('\n'));
      throw error;
    }
    if (error instanceof TypeError) throw error;

    const cause = causeLines(session, error);
    const wayBack = await wayBackLines(session, steps, written);
    for (const paragraph of [cause, [...wayBack, ...restarts]]) {
      if (paragraph.length > 0) printError(`\n${paragraph.join('\n')}`);
    }
    return false;
  }
}
