const minuteMs = 60_000;

/** The interval between rounds. A round sends at most one message: ntfy allows one in 5 s, and Slack one per second. */
export const roundMs = 10_000;
/** A standby takes over when the sender has not renewed the record for this long. */
export const leaseMs = 30_000;
/** How long the record must be out of reach before a control plane acts without it. It outlasts a store election. */
export const detachAfterMs = 15_000;
/** After this long without the record, every control plane sends, because the first may be unable to. */
export const allSendAfterMs = 10 * minuteMs;
/** How long a sender that cannot deliver leaves the record to the others, and after how many failures. */
export const handover = { ms: 2.5 * roundMs, failures: 3 } as const;
/** The most that the ledger's time advances for a period in which no control plane ran, in case a wall clock is wrong. */
export const downtimeMsMax = 30 * 24 * 60 * minuteMs;
export const apiTimeoutMs = 5_000;
export const httpTimeoutMs = 10_000;

/** The interval between diagnoses while nothing is about to begin or end. It is `factor` times their duration, within bounds. */
export const quietInterval = { ms: 30_000, factor: 5, maxMs: minuteMs } as const;
/** A round waits this long for a diagnosis. A later round takes a slower one's result. */
export const diagnosisWaitMs = 5_000;
export const diagnosisTimeoutMs = minuteMs;

/** How long a problem must last to be sent. */
export const patienceMs = {
  /** Long enough for the Node's condition to follow the store member's, so that the message has both. */
  host: 45_000,
  usual: minuteMs,
  /** Pods that start, or that wait for each other, look broken for a while. */
  workload: 2 * minuteMs,
  /** Counted from the last check before it. The cause's own alert usually comes first, and three minutes are never missed. */
  outage: 150_000,
  /** States that an administrator sets on purpose, and may forget. */
  deliberate: 15 * minuteMs,
} as const;
/** How long a problem must be absent to have ended. */
export const absenceMs = 45_000;
/** The same for one that has returned, so that flapping does not send a message each time. */
export const flappingAbsenceMs = 15 * minuteMs;
/** How long an ended problem is remembered, and how many are. */
export const closedAlerts = { keptMs: 30 * minuteMs, countMax: 50 } as const;
/** Workloads that fail this soon after a host is lost are put down to that. Its pods are replaced after about six minutes. */
export const aftermathMs = 10 * minuteMs;
/** The least time between a problem's two messages. Alertmanager drops an alert that ends within its `group_wait`, 30 s by default. */
export const resolveGapMs = 45_000;

/** How long a change of the affected objects must last to be sent. It doubles with each update: ntfy.sh takes 250 messages a day. */
export const updatePatience = { baseMs: minuteMs, maxMs: 60 * minuteMs } as const;
/** How many of a problem's updates are repeated to Alertmanager, to bound the request. Older ones lapse there. */
export const repeatedUpdatesMax = 3;
/** How long a rejected alert keeps the form that was accepted. The rejection may have been a passing fault of the receiver. */
export const rejectionKeptMs = 30 * minuteMs;

export const retryBackoff = { baseMs: roundMs, maxMs: 2 * minuteMs } as const;
export const retryAfterMsMax = 60 * minuteMs;
export const heartbeatMs = minuteMs;
/** A service that ignores a heartbeat says so in a few words, which arrive with the status. */
export const heartbeatBody = { bytesMax: 256, timeoutMs: 2_000 };
/** Alertmanager keeps alerts only in memory, so they are repeated. One that is not repeated within `validMs` ends there. */
export const alertmanagerTimes = {
  repeatMs: minuteMs,
  validMs: 60 * minuteMs,
  resolvedMs: 5 * minuteMs,
  testMs: 2 * minuteMs,
} as const;

/** A control plane refreshes its entry in the record. Without that, its warnings lapse, and later the entry. */
export const hostEntryMs = { refresh: 10 * minuteMs, valid: 30 * minuteMs, kept: 24 * 60 * minuteMs } as const;
export const hostWarningsMax = 10;
export const statusRefreshMs = 5 * minuteMs;

/** The record is a Secret of at most 1 MiB. These also keep one namespace, or one kind of warning, from crowding out the rest. */
export const alertsMax = { total: 200, namespaced: 150, perNamespace: 20, perSeries: 40 } as const;
export const textBytesMax = { cause: 400, evidence: 240, fix: 500, command: 300 } as const;
export const evidenceLinesMax = 6;
/** How many of those lines may list the affected objects. */
export const affectedLinesMax = 3;
/** How many causes the alert for a Service that is down names. */
export const causesMax = 3;
/**
 * The size of a text, after escaping and without its title. ntfy turns more than 4,096 bytes into an attachment, and Slack
 * asks for at most 4,000 characters. Of the other servers with Slack's format, Discord rejects more than 2,000.
 */
export const messageBytesMax = { usual: 3_800, slackCompatible: 1_900 } as const;
/** The cause in a shortened message. Escaping can make it five times as long, which still fits. */
export const shortCauseBytesMax = 200;
/** Of more problems than this with one reason, a message has the first in full, and only the causes of the others. */
export const similarMax = 3;
