/** The confidential parts of a container's commands, by the names that stand for them in the pod's spec. */
export type HiddenArguments = Readonly<Record<string, string>>;

/** Removes their values from a text for an event or a status. An OCI runtime quotes the program that it cannot start. */
export function withoutHidden(text: string, hidden: HiddenArguments = {}): string {
  const forms = Object.values(hidden).flatMap((value) => (value === '' ? [] : [value, JSON.stringify(value).slice(1, -1)]));
  // A value may contain a shorter one.
  const longestFirst = [...new Set(forms)].sort((a, b) => b.length - a.length);
  return longestFirst.reduce((rest, form) => rest.replaceAll(form, '***'), text);
}
