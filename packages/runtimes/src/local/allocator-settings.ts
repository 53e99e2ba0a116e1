/** How glibc was told to handle memory, for processes of ours that get nothing else of this one's environment. */
export function allocatorSettings(): Record<string, string | undefined> {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => name.startsWith('MALLOC_')));
}
