import { gatewayIdentity } from '@flotilla/api';
import type { Authorizer } from '../../../auth/authorizers/authorizer.js';
import { nodeOf } from '../../../auth/authorizers/node/index.js';
import type { AdmissionPlugin, AdmissionReads, AdmissionRequest } from '../../admission.js';
import { admissionDenied } from '../rejection.js';
import { checkGateway } from './check-gateway.js';
import { checkNode } from './check-node.js';
import { checkClaim, checkCsiNode, checkLease, checkResourceSlice, checkSigningRequest } from './check-others.js';
import { checkPod } from './check-pod.js';
import { checkToken } from './check-token.js';

type Check = (request: AdmissionRequest, node: string, reads: AdmissionReads, authorizer: Authorizer) => Promise<void> | void;

/** The check that restricts a kubelet's writes to each resource, keyed by `group/resource`. */
const checks: ReadonlyMap<string, Check> = new Map<string, Check>([
  ['/pods', checkPod],
  ['/nodes', checkNode],
  ['/persistentvolumeclaims', checkClaim],
  ['/serviceaccounts', checkToken],
  ['coordination.k8s.io/leases', checkLease],
  ['storage.k8s.io/csinodes', checkCsiNode],
  ['resource.k8s.io/resourceslices', checkResourceSlice],
  ['certificates.k8s.io/certificatesigningrequests', checkSigningRequest],
]);

/** Limits a kubelet's writes to its own node's objects, and its tokens and certificates to its own pods and name. Also limits a node's gateway. */
export function nodeRestriction(authorizer: Authorizer): AdmissionPlugin {
  return {
    name: 'NodeRestriction',
    handles: ({ user, operation }) =>
      operation !== 'CONNECT' && (nodeOf(user) !== undefined || user.groups.includes(gatewayIdentity.group)),

    // Runs before validation, so that a forbidden write gets 403 instead of validation errors.
    async mutate(request, reads) {
      const { user, definition } = request;
      const node = nodeOf(user);
      if (node === undefined) return checkGateway(request);
      if (node === '') throw admissionDenied(request, `could not determine node from user ${JSON.stringify(user.username)}`);
      await checks.get(`${definition.group}/${definition.plural}`)?.(request, node, reads, authorizer);
    },
  };
}
