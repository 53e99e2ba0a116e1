/** As one word for any POSIX shell. */
export function quote(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}

/** A line of fstab(5): blanks, tabs, line ends and backslashes are written as octal numbers. */
export function fstabLine(source: string, target: string, type: string, options: readonly string[]): string {
  return `${[source, target, type, options.join(',') || 'defaults'].map(escapeField).join(' ')} 0 0\n`;
}

function escapeField(text: string): string {
  return text.replace(/[\s\\#]/g, (character) => `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`);
}
