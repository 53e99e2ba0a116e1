import { admissionMutations } from './admission.js';
import { consensusMutations } from './consensus.js';
import { diskMutations } from './disk.js';
import type { Mutation } from './mutation.js';
import { requestMutations } from './requests.js';
import { watchMutations } from './watches.js';

/** All injected bugs. Each one proves that the checkers detect that kind of bug. */
export const mutations: readonly Mutation[] = [
  ...diskMutations,
  ...consensusMutations,
  ...requestMutations,
  ...watchMutations,
  ...admissionMutations,
];
