import { type EndpointSlice, type Node, resourceTypes, type Service } from '@flotilla/api';
import type { ApiClient, ObjectReader } from '@flotilla/client';
import { done, matching, type ReconcileResult } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { unlessGone } from '../../shared/not-found.js';
import { hasCondition, isIssued, pemOf, type Request, withRequestCondition } from './requests.js';
import { foreignName, type Neighbours } from './serving-names.js';
import { type Asked, kubeletClient, kubeletServing, signerRules } from './signer-rules.js';

const name = 'certificatesigningrequest-approving-controller';
const workers = 5;

interface Recognizer {
  /** What the requester must be allowed to create, of `certificatesigningrequests`. */
  readonly subresource: string;
  readonly message: string;
  recognizes(request: Request, asked: Asked): boolean;
  /** What only the cluster knows. @returns why not */
  objection?(client: ApiClient, asked: Asked, signal: AbortSignal): Promise<string | undefined>;
}

const recognizers: readonly Recognizer[] = [
  {
    subresource: 'selfnodeclient',
    message: 'Auto approving self kubelet client certificate after SubjectAccessReview.',
    recognizes: (request, asked) => isKubeletClient(request, asked) && request.spec.username === asked.commonName,
  },
  {
    subresource: 'nodeclient',
    message: 'Auto approving kubelet client certificate after SubjectAccessReview.',
    recognizes: isKubeletClient,
  },
  {
    // Kubernetes leaves these to others. Here they are approved where a role allows it, which `flotilla init` binds to nodes.
    subresource: 'selfnodeserver',
    message: 'Auto approving kubelet serving certificate after SubjectAccessReview.',
    recognizes: ({ spec }, asked) =>
      spec.signerName === kubeletServing &&
      spec.username === asked.commonName &&
      signerRules[kubeletServing]?.(asked, spec.usages ?? []) === undefined,
    objection: async (client, asked, signal) => foreignName(asked, await neighbours(client, signal)),
  },
];

async function neighbours(client: ApiClient, signal: AbortSignal): Promise<Neighbours> {
  const [{ items: nodes }, slice, service] = await Promise.all([
    client.resource<Node>(resourceTypes.nodes).list({ signal }),
    client.resource<EndpointSlice>(resourceTypes.endpointSlices).get('kubernetes', { namespace: 'default', signal }),
    client.resource<Service>(resourceTypes.services).get('kubernetes', { namespace: 'default', signal }),
  ]);
  const apiAddresses = [...(slice.endpoints?.flatMap(({ addresses }) => addresses) ?? []), ...(service.spec.clusterIPs ?? [])];
  return { nodes, apiAddresses };
}

function isKubeletClient({ spec }: Request, asked: Asked): boolean {
  return spec.signerName === kubeletClient && signerRules[kubeletClient]?.(asked, spec.usages ?? []) === undefined;
}

/** Approves kubelets' CertificateSigningRequests. */
export const certificateApprovingController: Controller = {
  name,
  alias: 'csrapproving',
  start({ client, informers, newController }) {
    const requests = informers.informer(resourceTypes.certificateSigningRequests);
    return newController(name, { workers })
      .for(
        requests,
        matching(({ spec }) => spec.signerName === kubeletClient || spec.signerName === kubeletServing),
      )
      .complete((key, signal) => approve(key, client, requests, signal));
  },
};

async function approve(
  key: string,
  client: ApiClient,
  requests: ObjectReader<Request>,
  signal: AbortSignal,
): Promise<ReconcileResult> {
  const request = requests.get(key);
  if (request === undefined || isIssued(request) || hasCondition(request, 'Approved') || hasCondition(request, 'Denied'))
    return done;
  const { SigningRequest } = await import('@flotilla/pki'); // large, and few clusters ask
  const asked = await SigningRequest.parse(pemOf(request));
  const fitting = recognizers.filter((recognizer) => recognizer.recognizes(request, asked));
  for (const { subresource, message, objection } of fitting) {
    if (!(await mayCreate(client, request, subresource, signal))) continue;
    const problem = await objection?.(client, asked, signal);
    if (problem !== undefined)
      throw new Error(
        `csr "${key}" was not auto-approved: ${problem}; review it, then run "kubectl certificate approve" or "deny"`,
      );
    const approved = withRequestCondition(request, { type: 'Approved', reason: 'AutoApproved', message }, client.clock.wallMs());
    await unlessGone(
      client.resource(resourceTypes.certificateSigningRequests).updateSubresource(key, 'approval', approved, { signal }),
    );
    return done;
  }
  if (request.spec.signerName === kubeletServing) return done; // where no role allows it, people or others approve them
  const tried = fitting.map(({ subresource }) => subresource).join(' ');
  if (tried !== '') throw new Error(`recognized csr "${key}" as [${tried}] but subject access review was not approved`);
  return done;
}

async function mayCreate(client: ApiClient, { spec }: Request, subresource: string, signal: AbortSignal): Promise<boolean> {
  const { username, uid, groups, extra } = spec;
  const resourceAttributes = {
    ...{ group: 'certificates.k8s.io', resource: 'certificatesigningrequests' },
    ...{ verb: 'create', subresource },
  };
  const { status } = await client.request<{ readonly status?: { readonly allowed?: boolean } }>({
    method: 'POST',
    path: '/apis/authorization.k8s.io/v1/subjectaccessreviews',
    body: {
      ...{ apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview' },
      spec: { user: username, uid, groups, extra, resourceAttributes },
    },
    signal,
  });
  return status?.allowed === true;
}
