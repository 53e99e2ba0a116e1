// The shapes of exceptions and stack traces. Every pattern is anchored or bounded.

/** A line of a stack trace or of its decoration, without its indentation. */
const framePatterns: readonly RegExp[] = [
  /^at (?:\S.*(?:[)\d\]{]|<anonymous>)|\S+)$/, // JavaScript, the JVM, .NET, Rust
  /^File ".*", line \d/, // Python
  /^(?:from )?\S+:\d+:in [`'][^']*'$|^from \S+:\d+/, // Ruby
  / called at \S+ line \d+$/, // Perl
  /^#\d+ |^thrown in |^PHP +\d+\. /, // PHP
  /^goroutine \d+ |^created by |^\[signal |^\S+\.(?:go|s):\d+(?: \+0x.*)?$|^[a-z\d]{2,6} +0x[\da-f]+$/, // Go
  /^\d+: +(?:0x|<|\S+$)/, // native code
  /^\.\.\. ?\d+ |^-{3,} .* -{3,}$|^<-{3}|^\[\d+:0x[\da-f]+\]|^Emitted '\w+' event/,
  /^(?:\w+ ){0,2}(?:stack ?trace|backtrace|stack):$/i,
  /^- \/\S+$/, // the files that required a module
  /^Node\.js v\d|^Bun v\d/,
  /^[^\p{L}\d]+$/u, // braces, rules and carets
];

/** A class name such as `KeyError`, `java.io.IOException`, `Errno::EACCES` or `django.http.Http404`, and its message. */
const exceptionPatterns: readonly RegExp[] = [
  /^\[?(?:[\w$.\\:]{0,200}(?:Error|Exception)|[\w.]{1,200}\.[A-Z]\w{1,80}(?=: )|\w{1,80}(?:::[A-Z]\w{0,80}){1,8}(?=: ))(?: \[\w+\]| \(\w+\))?(?:: ?(.*))?$/,
  /^\S+:\d+:in [`'][^']*': (.*)$/,
  /^(?:panic|fatal error): (.*)$/,
  /^thread '.*' (?:\(\d+\) )?(?:panicked at|has overflowed) (.*)$/,
  /^\*\* \([\w.]+\) (.*)$/,
];
const uncaught = /^(?:Exception in thread "[^"]*"|Unhandled [Ee]xception[.:]|(?:error: )?Uncaught(?: \(in promise\))?) /;
const causeMarker = /^(?:Caused by:|--->|\[cause\]:|cause:|(?:original|parent): (?=\w*Error)) */i;

/** @param next the following line, which shows whether this one is a function's name or an excerpt of the source */
export function isFrame(text: string, next: string): boolean {
  if (framePatterns.some((pattern) => pattern.test(text))) return true;
  const isSourcePosition = /^(?:\/|file:|node:)\S+:\d+$/.test(text);
  const isGoFunction = /^\S+(?:\(.*\))?$/.test(text) && /^\S+\.(?:go|s):\d+/.test(next);
  const isExcerpt = /^[~^]+$/.test(next) && exceptionMessage(text) === undefined;
  return isSourcePosition || isGoFunction || isExcerpt;
}

/** @returns undefined unless the line begins an exception, and '' for one without a message */
export function exceptionMessage(text: string): string | undefined {
  const bare = withoutCauseMarker(text).replace(uncaught, '');
  for (const pattern of exceptionPatterns) {
    const match = pattern.exec(bare);
    if (match !== null) return match[1] ?? '';
  }
  return uncaught.test(text) ? bare : undefined;
}

export function withoutCauseMarker(text: string): string {
  return text.replace(causeMarker, '');
}

/** Python prints an exception after its frames, and a cause before its effect. */
export function pythonMarker(text: string): 'traceback' | 'chain' | undefined {
  if (text.endsWith('Traceback (most recent call last):')) return 'traceback';
  return /^(?:The above exception was the direct cause|During handling of the above exception)/.test(text) ? 'chain' : undefined;
}
