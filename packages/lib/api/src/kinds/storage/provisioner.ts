import { qualifiedNameProblems } from '../../validation/names.js';
import { type Rule, transformed } from '../../validation/rules.js';
import { requiredFormat } from '../../validation/value-rules.js';

/** A provisioner or driver name must be a qualified name, ignoring case. */
export const provisionerName: Rule<string> = transformed((name) => name?.toLowerCase(), requiredFormat(qualifiedNameProblems));
