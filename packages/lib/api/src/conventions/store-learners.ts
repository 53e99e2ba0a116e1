/** On the store's ComponentStatuses: the members that do not vote, as `NAME=ADDRESS,…`. One that never started has no name. */
export const storeLearnersAnnotation = 'flotilla.local/store-learners';

export function storeLearnersOf(
  annotations: Readonly<Record<string, string>> = {},
): readonly { readonly name: string; readonly address: string }[] {
  // The lookbehind allows a match only at the start of a name, which keeps the search linear.
  const entries = (annotations[storeLearnersAnnotation] ?? '').matchAll(/(?<![^=,])([^=,]*)=([^,]+)/g);
  return [...entries].map(([, name = '', address = '']) => ({ name, address }));
}
