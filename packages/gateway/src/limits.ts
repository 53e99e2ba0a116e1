/** How long a pod may take to accept a connection, before another one is tried. */
export const connectTimeoutMs = 3_000;
/** How long a request may make no progress before its response starts; nginx's default. */
export const idleTimeoutMs = 60_000;
/** How long an idle client connection stays open: nginx's default, which outlasts the 60 s of common load balancers. */
export const keepAliveMs = 75_000;
/** How often a repeatable request is sent, so that one which crashes pods cannot reach all of them. */
export const sendsMax = 3;
/** A connection to a pod that nobody uses is closed after this long: well before servers close it, which usually do after a minute or more. */
export const idleConnectionMs = 4_000;
/** Requests that have gone through gateways this often are going in a circle. */
export const hopsMax = 10;
/** Requests under way may end for so long after the signal to stop. */
export const drainMs = 10_000;
/** The parts of a request's head may be this large in all. */
export const headBytesMax = 64 * 1_024;
/** Copies of requests that are under way at once; more are left out. */
export const mirrorsMax = 200;
/** Bodies that are larger are not copied: a copy waits in memory until its body is whole. */
export const mirrorBytesMax = 1_048_576;
/** Changes that come within this time make one new configuration. */
export const settleMs = 20;
/** Statuses and events tell so long after a change, once for all that change until then. */
export const reportDelayMs = 500;
/** How long a start waits for the objects of the Gateway API. */
export const firstListsMs = 3_000;
/** Instructions in one compiled regular expression. */
export const patternStepsMax = 500;
/** Longer values match no Gateway API regular expression. */
export const patternTextMax = 4_096;
/** Instructions times characters, summed over all regular expressions that one request is matched against. */
export const matchCostMax = 500_000;
/** Bounds the time to compile one Ingress. */
export const patternsPerIngressMax = 500;
/** Password checks that may be queued per Secret; more get 429. */
export const passwordChecksMax = 64;
/** User name and password together; the cost of MD5-crypt grows with their length. */
export const credentialBytesMax = 512;
/** Event messages are truncated to this length. */
export const eventMessageMax = 1_024;
/** Buffered data per HTTP/2 connection to a pod. All clients share it, and Node resets new streams above its default of 10. */
export const sessionMegabytesMax = 256;
