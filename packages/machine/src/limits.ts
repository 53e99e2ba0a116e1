/** An endpoint that takes longer does not answer. */
export const discoveryTimeoutMs = 5_000;
/** An endpoint that accepts connections is there, and may take this long for a TLS handshake or a response. */
export const slowDiscoveryTimeoutMs = 60_000;
/** A token that was just made is signed with after a moment; one that is not by now has ended, or never was. */
export const signatureWaitMs = 5_000;
/** Controllers decide on certificates and members catch up within seconds; a busy machine takes longer. */
export const certificateWaitMs = 60_000;
export const promotionWaitMs = 120_000;
export const controlPlaneWaitMs = 240_000;
export const nodeWaitMs = 120_000;
/** API servers take tokens that are this much too young, too. */
export const clockDifferenceMsMax = 60_000;
/** Between two looks at what is waited for. */
export const pollMs = 250;
export const pollMsMax = 5_000;
/** Bounds a wait however much progress there is. */
export const waitMsMax = 30 * 60_000;

/** kubeadm's: a day to join machines with one token, two hours for control planes. */
export const tokenTtlMs = 24 * 3_600_000;
export const certificateKeyTtlMs = 2 * 3_600_000;
