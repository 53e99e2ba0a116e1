import type { TypedLocalObjectReference } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { dns1123SubdomainProblems, pathSegmentProblems } from '../../validation/names.js';
import { fields, optional, type Rule } from '../../validation/rules.js';
import { format, requiredFormat } from '../../validation/value-rules.js';

/** A typed reference: an Ingress's resource backend or an IngressClass's parameters. */
export const localReference: Rule<Draft<TypedLocalObjectReference>> = fields({
  apiGroup: optional(format(dns1123SubdomainProblems)),
  kind: requiredFormat(pathSegmentProblems),
  name: requiredFormat(pathSegmentProblems),
});
