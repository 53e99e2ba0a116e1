// What the words of a log message say about a failure, in any program. Every pattern must stay linear in the text's length.

function anyOf(...alternatives: readonly string[]): RegExp {
  return new RegExp(`\\b(?:${alternatives.join('|')})\\b`, 'i');
}

const reason = anyOf(
  'refused|denied|forbidden|unauthori[sz]ed|unreachable|unavailable|timed out|timeout (?:expired|exceeded)|deadline exceeded|i/o timeout',
  "no such|no space|no route|no module|not found|(?:(?:can)?not|[a-z]{2,5}n't) (?:exists?|find|locate|resolve|set|defined?)|already (?:in use|exists)",
  '(?:is|are) (?:required|empty|unset|locked|not (?!recoverable)\\w+)|must [a-z]{2,12}|read-only file|out of memory',
  'not (?:permitted|allowed|supported|specified|provided|configured|empty|known|a directory)|authentication failed|failed to find',
  'missing|invalid|illegal|bad|wrong|malformed|corrupt(?:ed)?|incompatible|mismatch|expired|exhausted|duplicate|too (?:many|small|large)',
  'un(?:known|recogni[sz]ed|defined|expected|supported|resolved|bound|initiali[sz]ed)|syntax error|segmentation fault|core dumped',
);
const errorCode = /\bE(?:CONN[A-Z]{3,8}|ADDR[A-Z]{5,8}|ACCES|NOENT|PERM|ROFS|NOSPC|NOTFOUND|TIMEDOUT|AI_AGAIN)\b/;
const failure = anyOf(
  "error|exception|fatal|panic|fail(?:s|ed|ure)?|abort(?:ed|ing)?|crashed|died|killed|can't|cannot|can not|could not|couldn't",
  'unable|giving up|gave up|refusing|rejected',
);
const harmless = anyOf(
  '(?:0|no|without) (?:errors?|failures?|failed)',
  'deprecat\\w{1,12}',
  'continuing|ignor(?:ed|ing)|falling back',
);
const shutdown = anyOf(
  'shut(?:ting)? ?down|stop(?:ped|ping)?|clos(?:ed?|ing)|exit(?:ed|ing)?|terminat(?:ed|ing)|clean(?:ing)? ?up|(?:good)?bye',
  'dispos(?:ed|ing)|destroy(?:ed|ing)|disconnect(?:ed|ing)|draining|flushing|releasing|sig(?:term|int|quit)',
);
const progress = anyOf(
  'listening|serving|ready|started|connected|running (?:on|at)|succe(?:ss|ssful|ssfully|eded)|completed?|done',
);
const request = /\b(?:GET|POST|PUT|PATCH|DELETE|HEAD) \/\S{0,200}(?: HTTP\/[\d.]{1,3}"?)? (?:- )?[1-5]\d\d\b/;
const advice =
  /^\W{0,4}(?:(?:hint|help|note|tip|usage|action|solution|options|flags|tasks)\b[^:]{0,40}:|(?:please|try|see|use|run|check|consider|make sure|did you|if you|you (?:may|might|can)|to (?:see|fix|learn|install|view)|for (?:more|further|details|help)|potential|crash dump|learn more|read more|visit|possible|background on|is the server)\b)/i;

/** Messages of only these words report that a program has ended, and not why. */
const summaryWords: ReadonlySet<string> = new Set(
  `a an the to with of in on at by due during and or is was has be been while for from its not non zero could cannot unable will now
  error errors err exception fatal critical failed fail failure occurred encountered unhandled uncaught unrecoverable crashed died
  abort aborted aborting exit exits exited exiting code status signal reason returned quitting terminated terminating stopped stopping
  shutting shut down shutdown start starting startup boot load run running execute init initialization compilation unexpectedly
  app application server service process program command script job task worker master main parent child container pid build
  above below previous details see log logs output begin line rake rails bin make elifecycle fpm haltserver core dumped`.split(
    /\s+/,
  ),
);

/** Whether the message says why something failed, as "connection refused" does, and "cannot start" does not. */
export function givesReason(message: string): boolean {
  return reason.test(message) || errorCode.test(message);
}

export function reportsFailure(message: string): boolean {
  return (failure.test(message) || givesReason(message)) && !isHarmless(message);
}

export function isHarmless(message: string): boolean {
  return harmless.test(message) || request.test(message);
}

export function isShutdown(message: string): boolean {
  return shutdown.test(message);
}

export function isProgress(message: string): boolean {
  return progress.test(message) || request.test(message);
}

export function isAdvice(message: string): boolean {
  return advice.test(message);
}

/** Whether the message only sums up, as "Worker failed to boot" does. */
export function isSummary(message: string): boolean {
  const words = message.toLowerCase().match(/\p{L}[\p{L}_]+/gu) ?? [];
  return words.every((word) => summaryWords.has(word));
}
