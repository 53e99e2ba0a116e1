/** What the server tells the page about applications. The page imports only these types. */

import type { ObjectRef } from '@flotilla/why';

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
  /** Whether it is the last good one, and no later release has left changes. */
  readonly isInPlace: boolean;
  /** The command that returns to it. */
  readonly wayBack?: string | undefined;
}

export interface ApplicationReport {
  readonly nowMs: number;
  readonly workloads: readonly ObjectRef[];
  readonly sites: readonly Site[];
  /** The namespace's sites with figures that the user may not read, so that their application is unknown. */
  readonly unreadSites: readonly Site[];
  /** The kinds of workloads and sites that the user may not list. */
  readonly hiddenKinds: readonly string[];
  readonly isTrafficHidden: boolean;
  /** Newest first. */
  readonly releases: readonly Release[];
  /** One for each record that cannot be read. */
  readonly recordWarnings: readonly string[];
  readonly areRecordsHidden: boolean;
}

export interface Application {
  readonly namespace: string;
  readonly name: string;
}

export interface ApplicationList {
  readonly applications: readonly Application[];
  /** True if the user may list neither the records nor the Deployments, so that an empty list means nothing. */
  readonly isHidden: boolean;
}
