import { fileURLToPath } from 'node:url';

/** The compile cache that the test processes share. It also keeps each source without its types. */
export const compileCache: string = fileURLToPath(new URL('../../../../../node_modules/.cache/tests', import.meta.url));
