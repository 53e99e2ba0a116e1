/** For a command. A daemon logs instead. */
export function printWarning(text: string): void {
  // biome-ignore lint/suspicious/noConsole: this is a command's output
  console.error(`Warning: ${withVisibleControls(text)}`);
}

/** Spells out the control characters that a terminal would obey, as a file's name may have them. Tabs and line ends stay. */
export function withVisibleControls(text: string): string {
  return text.replace(/(?!\t|\r?\n)\p{Cc}/gu, (control) => `\\x${control.charCodeAt(0).toString(16).padStart(2, '0')}`);
}
