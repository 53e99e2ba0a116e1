import { signal } from '@preact/signals';

interface Draft<T = unknown> {
  /** What is being edited, such as `Deployment web`. */
  readonly title: string;
  readonly content: T;
  /** The API object on which the edit began. It keeps the editor open if the object is deleted. */
  readonly base?: object;
}

/**
 * The unsaved edits, by the URL path and query of their editor. They outlast its view, but are kept only in memory,
 * because they may hold a Secret's values.
 */
export const drafts = signal<ReadonlyMap<string, Draft>>(new Map());

export function draftAt<T>(place: string): T | undefined {
  return drafts.value.get(place)?.content as T | undefined; // The cast is safe, because each place has one kind of editor.
}

/** @param draft undefined once the edit is saved or discarded */
export function setDraft<T>(place: string, draft: Draft<T> | undefined): void {
  const next = new Map(drafts.peek());
  if (draft === undefined) next.delete(place);
  else next.set(place, draft);
  drafts.value = next;
}

addEventListener('beforeunload', (event) => {
  if (drafts.peek().size > 0) event.preventDefault();
});
