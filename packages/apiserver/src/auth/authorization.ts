import {
  type Definition,
  type KubernetesObject,
  kinds,
  type PersistentVolume,
  type Pod,
  type ResourceSlice,
  statusErrors,
  type VolumeAttachment,
} from '@flotilla/api';
import { type Clock, type Logger, silentLogger, unreachable } from '@flotilla/base';
import { Startup } from '../http/startup.js';
import { retryAfterSeconds, startupWaitMs } from '../limits.js';
import type { Attributes, Authorizer, Decision } from './authorizers/authorizer.js';
import { authorizerChain } from './authorizers/chain.js';
import { fixedAuthorizer } from './authorizers/fixed/index.js';
import { nodeAuthorizer } from './authorizers/node/index.js';
import { type NodeBound, NodeGraph } from './authorizers/node/node-graph.js';
import { followPolicy } from './authorizers/rbac/follow-policy.js';
import { rbacAuthorizer } from './authorizers/rbac/index.js';
import { PolicyIndex } from './authorizers/rbac/policy-index.js';
import { type AuthorizationWebhook, webhookAuthorizer } from './authorizers/webhook/index.js';
import { type FollowOptions, follow, type GoneObject } from './followed-resource.js';

export type AuthorizationMode = 'Node' | 'RBAC' | 'AlwaysAllow' | 'AlwaysDeny' | AuthorizationWebhook;

type Followed = Omit<FollowOptions, 'definition' | 'follower'>;

export interface Authorization {
  readonly authorizer: Authorizer;
  /** Starts to follow what decisions rest on; resolves once all of it is known. */
  load(options: Followed): Promise<void>;
  /** The roles that every cluster has are there, and loaded. Until then nobody is refused: who would be waits. */
  complete(): void;
}

/** The authorizers of `--authorization-mode`, in its order. */
export function authorization(modes: readonly AuthorizationMode[], clock: Clock, log: Logger = silentLogger): Authorization {
  const loads: ((options: Followed) => Promise<void>)[] = [];
  const authorizers = modes.map((mode) => {
    if (typeof mode !== 'string') return webhookAuthorizer(mode, clock, log);
    switch (mode) {
      case 'RBAC': {
        const policy = new PolicyIndex();
        loads.push((options) => followPolicy(policy, options));
        return rbacAuthorizer(policy);
      }
      case 'Node': {
        const graph = new NodeGraph();
        loads.push((options) => followGraph(graph, options));
        return nodeAuthorizer(graph);
      }
      case 'AlwaysAllow':
      case 'AlwaysDeny':
        return fixedAuthorizer(mode === 'AlwaysAllow');
      default:
        return unreachable(mode);
    }
  });
  const chain = authorizerChain(authorizers);
  const policy = new Startup();
  return {
    authorizer: {
      ...chain,
      authorize: (attributes) => (policy.ready ? chain.authorize(attributes) : authorizeEarly(chain, attributes, policy, clock)),
    },
    load: async (options) => {
      await Promise.all(loads.map((load) => load(options)));
    },
    complete: () => policy.markReady(),
  };
}

/**
 * A refusal that rests on half of the policy would be wrong, and kubelets remember it.
 * @throws StatusError ServiceUnavailable when the policy does not come in time
 */
async function authorizeEarly(chain: Authorizer, attributes: Attributes, policy: Startup, clock: Clock): Promise<Decision> {
  const decision = await chain.authorize(attributes);
  if (decision.verdict === 'allow') return decision;
  await policy.wait(clock, startupWaitMs);
  if (policy.ready) return chain.authorize(attributes);
  throw statusErrors.serviceUnavailable('the server is starting and has not loaded its roles yet', retryAfterSeconds);
}

async function followGraph(graph: NodeGraph, options: Followed): Promise<void> {
  // The registry has decoded and validated what it hands out, so the objects are of these kinds.
  const pods = {
    set: (object: KubernetesObject) => graph.setPod(object as Pod),
    delete: (gone: GoneObject) => graph.deletePod(gone),
  };
  const volumes = {
    set: (object: KubernetesObject) => graph.setVolume(object as PersistentVolume),
    delete: (gone: GoneObject) => graph.deleteVolume(gone),
  };
  const bound = (resource: NodeBound) => ({
    set: (object: KubernetesObject) =>
      graph.setBound(resource, object, (object as ResourceSlice | VolumeAttachment).spec.nodeName),
    delete: (gone: GoneObject) => graph.setBound(resource, gone, undefined),
  });
  const followed = [
    { definition: kinds.volumeAttachments, follower: bound('volumeattachments') },
    { definition: kinds.resourceSlices, follower: bound('resourceslices') },
    { definition: kinds.pods, follower: pods },
    { definition: kinds.persistentVolumes, follower: volumes },
  ];
  await Promise.all(
    followed.map(({ definition, follower }) => follow({ ...options, follower, definition: definition as unknown as Definition })), // declared with their own object types
  );
}
