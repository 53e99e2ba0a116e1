import { dns1123SubdomainProblems } from './names.js';
import { all, type Rule, unlessEmpty } from './rules.js';
import { format, maxLength, nonEmpty } from './value-rules.js';

const lengthMax = 63;
const subdomainInAnyCase = format((name) => dns1123SubdomainProblems(name.toLowerCase()));

/** The name of a CSI or device driver. */
export const validateDriverName: Rule<string> = all(nonEmpty(), unlessEmpty(maxLength(lengthMax), subdomainInAnyCase));
