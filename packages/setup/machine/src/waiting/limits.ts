/** An endpoint that takes longer to connect to is considered unreachable. */
export const discoveryTimeoutMs = 5_000;
/** A port that is silent for this long counts as blocked. TCP sends its fourth SYN after 7 s. */
export const portProbeMs = 8_000;
/** How long a joining control plane waits for the store to connect to it. That takes milliseconds, unless the leader is overloaded. */
export const peerContactMs = 20_000;
/** The timeout for a TLS handshake or a response, once an endpoint has accepted the connection. */
export const slowDiscoveryTimeoutMs = 60_000;
/**
 * How long to wait for a new token's signature in cluster-info. After that, the token is considered
 * expired or unknown.
 */
export const signatureWaitMs = 5_000;
/** How long another controller manager may need to take over the lease and sign a token. */
export const signerFailoverMs = 60_000;
/**
 * CSRs are signed and learners catch up within seconds; these timeouts allow for a busy machine.
 */
export const certificateWaitMs = 60_000;
export const promotionWaitMs = 120_000;
export const controlPlaneWaitMs = 240_000;
export const nodeWaitMs = 120_000;
/** The tolerated clock skew. API servers accept tokens this long before their start time, too. */
export const clockDifferenceMsMax = 60_000;

/** kubeadm's defaults: 24 h for a bootstrap token, 2 h for the uploaded certificates. */
export const tokenTtlMs = 24 * 3_600_000;
export const certificateKeyTtlMs = 2 * 3_600_000;
/** A repeated `init` keeps the uploaded certificates if they last long enough for a join. */
export const certificateKeyLeftMsMin = 15 * 60_000;

/** How often a machine checks for a new endpoint, or its retirement. */
export const followMs = 10_000;

/** How often a machine checks its address, and how many checks in a row must find another before it moves. */
export const addressPoll = { presentMs: 5_000, missingMs: 1_000, sightings: 5 } as const;

/** How long a command waits to learn whether this machine was replaced. It delays a start while the cluster is unreachable. */
export const successorCheckMs = 5_000;
/** The same for `flotilla rejoin`, which needs the cluster anyway. */
export const rejoinCheckMs = 20_000;
/** How often machines check for their turn while settings are being changed. */
export const followTrialMs = 1_000;
/** How often a control plane checks that the record of the settings is intact. */
export const recordCheckMs = 300_000;
/** Daemons work with new settings once they have been healthy for `stableMs`. The other limits say when they have failed. */
export const settingsTrial = {
  stableMs: 3_000,
  restartsMax: 2,
  rejectionsMax: 5,
  stalledMs: 60_000,
  waitMsMax: 180_000,
  /** How long a check may fail after a machine's daemons have restarted. */
  recoveryMs: 20_000,
  probeMs: 2_000,
  /** The checks sample at most this many ports and Secrets. */
  portsMax: 100,
  secretsMax: 20,
  /** How long a command waits for a record that an otherwise working API cannot read. */
  unreadableMs: 5_000,
  /** A machine gives up an unfinished change once it has not read the record for this long. It outlasts `stalledMs` on another. */
  abandonMs: 120_000,
} as const;
/** The size of the settings with their files. Their Secret holds 1 MiB, and during a change up to four copies. */
export const settingsBytesMax = 200 * 1_024;
