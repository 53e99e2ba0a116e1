import { defined } from '@flotilla/base';
import { generateLoad } from './generate-load.js';
import type { LoadSpec } from './specs.js';

/** The load generator: a process of its own. Started with a LoadSpec as its one argument; prints its result as JSON. */
const spec = JSON.parse(defined(process.argv[2], 'a specification is given')) as LoadSpec; // ours
console.log(JSON.stringify(await generateLoad(spec)));
