/** What the server tells the page about applications. The page imports only these types. */

import type { ApplicationSummary, ObjectChange } from '@flotilla/deploy/summary';
import type { Finding, ObjectRef } from '@flotilla/why';

export interface Figures {
  readonly requests: number;
  readonly errors: number;
  /** The bounds within which half and 95 % of the responses began; null if that took longer than the last bound. */
  readonly medianSeconds: number | null;
  readonly p95Seconds: number | null;
}

export interface Minute extends Figures {
  readonly atMs: number;
}

/** A site's last hour. */
export interface TrafficSummary {
  readonly total: Figures;
  /** Those with requests, oldest first. */
  readonly minutes: readonly Minute[];
}

export interface Site extends ObjectRef {
  readonly traffic?: TrafficSummary | undefined;
}

export interface Release {
  readonly number: number;
  readonly result: 'unfinished' | 'good' | 'failed' | 'undone' | 'withdrawn' | 'removed';
  readonly origin: 'release' | 'rollback' | 'found' | 'removal';
  readonly returnsTo?: number | undefined;
  readonly time: string;
  readonly user?: string | undefined;
  readonly commit?: string | undefined;
  readonly images: readonly string[];
  /** Undefined if the record of the state before it is not kept. */
  readonly changes: readonly ObjectChange[] | undefined;
  /** Whether it is the last good one, and no later release has left changes. */
  readonly isInPlace: boolean;
  /** The command that returns to it. */
  readonly wayBack?: string | undefined;
}

/** A workload. In a Compose project, each is a service. */
export interface Service extends ObjectRef {
  readonly replicas: { readonly ready: number; readonly wanted: number } | undefined;
  /** For a Job or CronJob: the phase of its newest pod. */
  readonly lastRun: string | undefined;
  readonly restarts: number;
  readonly memoryBytes: number | undefined;
  readonly images: readonly string[];
  /** The object whose logs are this service's. A CronJob has those of its newest pod, if there is one. */
  readonly logs: ObjectRef | undefined;
}

export interface Volume extends ObjectRef {
  /** The services that mount it. */
  readonly users: readonly string[];
  readonly sizeBytes: number | undefined;
  /** Only a user who may read a node's statistics gets it. */
  readonly usedBytes: number | undefined;
  /** When the cluster's last complete backup ended, unless that cannot have the volume, or the claim is excluded now. */
  readonly backup: { readonly time: string } | 'none' | 'excluded' | 'gone' | 'unknown';
}

export interface ApplicationReport {
  readonly nowMs: number;
  /** Undefined if nothing that the user may read belongs to the application. */
  readonly summary: ListedApplication | undefined;
  readonly findings: readonly Finding[];
  /** What could not be checked. */
  readonly skipped: readonly string[];
  readonly services: readonly Service[];
  readonly volumes: readonly Volume[];
  readonly sites: readonly Site[];
  /** The namespace's sites with figures that the user may not read, so that their application is unknown. */
  readonly unreadSites: readonly Site[];
  readonly isTrafficHidden: boolean;
  /** Newest first. */
  readonly releases: readonly Release[];
  /** One for each record that cannot be read. */
  readonly recordWarnings: readonly string[];
  readonly areRecordsHidden: boolean;
}

export type Application = Pick<ApplicationSummary, 'namespace' | 'name'>;

export interface ListedApplication extends ApplicationSummary {
  /** Such as `2.5%`. */
  readonly errorShare: string | undefined;
}

export interface ApplicationList {
  readonly applications: readonly ListedApplication[];
  /** True if the user may list neither the records nor the Deployments, so that an empty list means nothing. */
  readonly isHidden: boolean;
  /** What could not be checked. */
  readonly skipped: readonly string[];
}
