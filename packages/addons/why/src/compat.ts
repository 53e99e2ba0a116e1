// Kept for programs that were written against earlier releases.

export type {
  /** @deprecated Use `ReportOutput`. */
  ReportOutput as Told,
} from './render.js';
