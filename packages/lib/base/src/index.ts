export { ascending } from './ascending.js';
export { AssertionError, assert, defined, unreachable } from './assert.js';
export { type BackoffLimits, backoffMs } from './backoff.js';
export { BoundedQueue } from './bounded-queue.js';
export { binarySizeText, dockerSizeText, etcdSizeText, mebibytesQuantity, mebibytesText, sizeQuantity } from './byte-sizes.js';
export {
  type AbortSignalLike,
  type Cancel,
  type Clock,
  sleep,
  sleepUnlessAborted,
  timerMsMax,
} from './clock.js';
export { ClockSteps, onClockStep } from './clock-steps.js';
export { compareText } from './compare-text.js';
export { ConfigError } from './config-error.js';
export { DeadlineError, ProgressDeadline, withDeadline, within } from './deadline.js';
export { errorMessage } from './error-message.js';
export { escapeHtml } from './escape-html.js';
export { parseDurationNanos, parseGoDuration } from './go-duration.js';
export { hasCode, ignoreCodes } from './ignore-codes.js';
export { inBatches } from './in-batches.js';
export {
  type Address,
  bitsOf,
  isIpv4,
  isIpv6,
  isStandardAddress,
  parseAddress,
} from './ip/address.js';
export { addressText } from './ip/address-text.js';
export { type Ip, ipOf, parseIp, parseSubnet, type Subnet, subnetOf } from './ip/canonical.js';
export { type Cidr, cidrContains, cidrText, networkOf, parseCidr } from './ip/cidr.js';
export {
  cidrAddress,
  cidrOf,
  cidrSize,
  cidrsOverlap,
  familyOf,
  hostCidr,
  type IpFamily,
  ipFamilies,
  isInCidr,
  joinHostPort,
  ofFamily,
  splitCidrs,
} from './ip/family.js';
export {
  addressAt,
  type Ipv4Range,
  inRange,
  ipv4Number,
  ipv4Range,
  ipv4RangeAround,
  ipv4Text,
  overlap,
  parseIpv4Range,
  prefixOf,
} from './ip/ipv4-range.js';
export { expandPool } from './ip/pool.js';
export { urlHost } from './ip/url-host.js';
export { LineSplitter, lineBatches } from './line-splitter.js';
export { type Logger, silentLogger } from './logger.js';
export { ManualClock } from './manual-clock.js';
export { clockHint, networkErrorText } from './network-error.js';
export { isSupportedNode, oldestNode } from './node-version.js';
export {
  pick,
  type Random,
  randomInt,
  randomSuffix,
  randomUuid,
  seededRandom,
  shuffled,
} from './random.js';
export { keepRenewed, LockObserver } from './renewed-lock.js';
export { isRetriedReviewStatus, retry, reviewBackoffMs } from './retry.js';
export {
  joinSafe,
  type Port,
  parsePort,
  portOf,
  type SafeText,
  safe,
  safeInteger,
  safeName,
  safeQuoted,
  type TrustedList,
} from './safe-text.js';
export { SetMap } from './set-map.js';
export { shellQuote, shellWords } from './shell-quote.js';
export { runSteps, type Steps, TimeSlices } from './time-slices.js';
export { unlessAborted } from './unless-aborted.js';
export { verifiedSubject } from './verified-subject.js';
export { NotYet, waitFor } from './wait-for.js';
export { Wakeup } from './wakeup.js';
