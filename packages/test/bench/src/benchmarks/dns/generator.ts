import { defined } from '@flotilla/base';
import { generateLoad } from './generate-load.js';
import type { LoadSpec } from './specs.js';

/**
 * The load generator process. Takes a LoadSpec as its only argument and prints its result as JSON.
 */
// The cast is safe, because the DNS benchmark builds this argument.
const spec = JSON.parse(defined(process.argv[2], 'a specification is given')) as LoadSpec;
console.log(JSON.stringify(await generateLoad(spec)));
