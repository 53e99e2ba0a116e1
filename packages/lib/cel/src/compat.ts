// Kept for programs that were written against earlier releases.

export type {
  /** @deprecated Use `AuthorizationQuery`. */
  AuthorizationQuery as AccessQuestion,
} from './libraries/authorizer.js';
