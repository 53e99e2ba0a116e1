import { fileURLToPath } from 'node:url';

/** The bundled `flotilla` executable. A daemon starts from it much faster than from its package's modules. */
export const flotillaBundle = fileURLToPath(new URL('../../../cli/bundle/main.js', import.meta.url));
