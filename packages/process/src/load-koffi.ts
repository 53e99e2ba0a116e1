export type Koffi = typeof import('koffi').default;

/** Loads koffi, through which C functions are called. It costs about 1 MiB, so only on demand. @throws Error on a platform without its binary */
export async function loadKoffi(): Promise<Koffi> {
  return (await import('koffi')).default; // the bundle's copy has the default export only
}
