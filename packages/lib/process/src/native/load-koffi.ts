export type Koffi = typeof import('koffi').default;

/**
 * Loads koffi, the C FFI library, on demand, because it costs about 1 MiB.
 * @throws Error on a platform for which koffi has no binary
 */
export async function loadKoffi(): Promise<Koffi> {
  return (await import('koffi')).default;
}
