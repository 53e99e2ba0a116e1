/** An owner who wants to finish a recipe does not only look, call it off, or give up data or a machine. */
const unhelpful = /^flotilla (status|why|logs|cancel|reset|replace)\b|--force|--without-backup|\b[A-Z]{2,}\b/;

/** Finds the first command that an error tells its reader to run, and the machine if the error names one. */
export function advisedCommand(printed: string): { readonly command: string; readonly host: string | undefined } | undefined {
  const error = /^(?:\S+ +)?Error: .*/ms.exec(printed)?.[0] ?? '';
  const advice = [...error.matchAll(/\b[Rr]un "(flotilla [^"]+)"(?: on (vm\d+))?/g)];
  return advice.map(([, command = '', host]) => ({ command, host })).find(({ command }) => !unhelpful.test(command));
}

/** Whether a repeated command refuses because the interrupted one had already done its work. */
export function saysItIsDone(printed: string): boolean {
  return /nothing to recover/.test(printed);
}
