// Kept for programs that were written against earlier releases.

export {
  /** @deprecated Use `FilterSimulation`. */
  type FilterSimulation as Trial,
  /** @deprecated Use `slowPreBindKey`. */
  slowPreBindKey as waitsForOthers,
} from './framework/plugin.js';
