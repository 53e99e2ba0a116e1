import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unlessAborted } from '@flotilla/base';
import { program, type Requirement } from '@flotilla/testing';
import { tutorialHosts } from '../../systemd/tutorial-cluster.ts';
import { newEngine } from '../../systemd/workstation-docker.ts';
import { newCluster, openSite, takeStep } from './life.ts';
import type { Site } from './site.ts';
import { formatStep, type Step } from './steps.ts';

export const ownerHosts: readonly Requirement[] = [
  ...tutorialHosts,
  program('docker', 'dockerd', 'docker-buildx', 'docker-compose'),
];

export interface ReplayOptions {
  /** The commit of the release that creates the cluster; the default is this checkout. */
  readonly release: string | undefined;
  /** Gets the transcript, and after a violation the machines' journals. */
  readonly directory: string;
  readonly log: (line: string) => void;
  readonly onPass?: ((step: Step) => void) | undefined;
  /** Abandons the current step, and deletes the cluster. */
  readonly signal: AbortSignal;
}

export interface ReplayResult {
  /** How many steps had no violation. */
  readonly passed: number;
  /** Those of the next step, which ended the run. */
  readonly violations: readonly string[];
}

async function saveJournals({ cluster }: Site, directory: string): Promise<void> {
  for (const vm of cluster.vms) {
    const { stdout, stderr } = await vm.run('journalctl --unit=flotilla --lines=50000');
    writeFileSync(join(directory, `${vm.name}.log`), stdout + stderr);
  }
}

async function takeSteps(site: Site, steps: readonly Step[], { directory, log, onPass }: ReplayOptions): Promise<ReplayResult> {
  for (const [index, step] of steps.entries()) {
    log(`step ${index + 1} of ${steps.length}: ${formatStep(step)}`);
    const violations = await takeStep(site, step, index + 1);
    if (violations.length > 0) {
      site.transcribe(violations.join('\n'));
      await saveJournals(site, directory);
      return { passed: index, violations };
    }
    onPass?.(step);
  }
  return { passed: steps.length, violations: [] };
}

/** Takes the steps on a new cluster, until one has a violation. The process must be in its own network namespace. */
export async function replay(steps: readonly Step[], options: ReplayOptions): Promise<ReplayResult> {
  const { release, directory, log, signal } = options;
  const transcribe = (text: string) =>
    appendFileSync(join(directory, 'transcript'), `${new Date().toISOString()} ${text.trim()}\n`);
  const cluster = newCluster(release);
  const engine = newEngine(cluster);
  try {
    log('following the tutorial');
    const site = await unlessAborted(openSite(cluster, engine, release !== undefined, transcribe), signal);
    return await unlessAborted(takeSteps(site, steps, options), signal).finally(() => site.visitor.stop());
  } finally {
    await Promise.all([cluster.end(), engine.remove()]);
  }
}
