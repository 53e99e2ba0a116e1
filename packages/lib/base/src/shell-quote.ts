/**
 * Quotes text as one shell word if necessary, which includes a leading `=` that zsh would expand. Backslashes
 * go outside the single quotes, because fish treats them as escapes inside.
 */
export function shellQuote(text: string): string {
  return /^[\w./-][\w@%+=:,./-]*$/.test(text) ? text : `'${text.replace(/['\\]/g, (character) => `'\\${character}'`)}'`;
}

/** Quotes each argument as one shell word, and joins them with spaces. */
export function shellWords(...words: readonly string[]): string {
  return words.map(shellQuote).join(' ');
}
