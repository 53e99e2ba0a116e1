import type { LastRelease } from '@flotilla/records';
import type { Finding } from '@flotilla/why';
import type { Members } from './members.ts';

/**
 * - `crashing`: a container keeps exiting or being killed. `failing`: `why` finds any other problem.
 * - `unknown`: no problem was found, but the check is incomplete.
 * - `starting`: some pods are not ready, and nothing says that they will not be.
 * - `stopped`: no pod is meant to run. `removed`: its workloads are gone.
 */
type Health = 'crashing' | 'failing' | 'unknown' | 'starting' | 'healthy' | 'stopped' | 'removed';

export interface Verdict {
  readonly health: Health;
  /** Why it is not simply healthy. */
  readonly cause?: string | undefined;
}

interface Facts {
  readonly members: Pick<Members, 'workloads' | 'sites'>;
  readonly findings: readonly Finding[];
  readonly lastRelease: LastRelease | undefined;
  /** The workloads of the release in place that do not exist, such as `deployment/web`. */
  readonly missing: readonly string[];
  /** What keeps the check from proving that an application is healthy, or that it is gone. */
  readonly gap: string | undefined;
}

const crashReasons: readonly string[] = ['ContainerFails', 'ExitsImmediately', 'OOMKilled', 'ProbeKills', 'StartError'];

export function healthOf({ members: { workloads, sites }, findings, lastRelease, missing, gap }: Facts): Verdict {
  const isEmpty = workloads.length + sites.length === 0;
  if (isEmpty && lastRelease?.result === 'removed')
    return { health: 'removed', cause: 'It was removed, apart from the objects that the removal keeps, such as its volumes' };

  const crash = findings.find(({ reason }) => crashReasons.includes(reason));
  if (crash !== undefined) return { health: 'crashing', cause: crash.cause };
  if (!isEmpty && missing.length > 0)
    return { health: 'failing', cause: `Released, but deleted since: ${missing.join(', ')}. Run "flotilla deploy" again` };
  if (findings[0] !== undefined) return { health: 'failing', cause: findings[0].cause };
  if (gap !== undefined) return { health: 'unknown', cause: gap };

  if (isEmpty && lastRelease?.result === 'unfinished') return { health: 'starting', cause: 'Its release has not finished' };
  if (isEmpty && lastRelease?.hasImages === false) return { health: 'stopped', cause: 'It has no workloads' };
  if (isEmpty) return { health: 'removed', cause: 'None of its workloads exists' };

  const waiting = workloads.filter(({ replicas }) => replicas !== undefined && replicas.ready < replicas.wanted);
  if (waiting.length > 0)
    return { health: 'starting', cause: `Not ready yet: ${waiting.map(({ object }) => object.metadata.name).join(', ')}` };

  const runs = workloads.some(({ object, replicas }) => object.kind === 'CronJob' || (replicas?.wanted ?? 0) > 0);
  const hasRunningJob = workloads.some(({ pods }) => pods.some(({ status }) => status?.phase === 'Running'));
  if (workloads.length > 0 && !runs && !hasRunningJob)
    return { health: 'stopped', cause: 'Its workloads are scaled to zero, or have ended' };
  if (lastRelease?.result === 'failed')
    return { health: 'failing', cause: `Release ${lastRelease.number} failed, and has left changes` };
  return { health: 'healthy' };
}
