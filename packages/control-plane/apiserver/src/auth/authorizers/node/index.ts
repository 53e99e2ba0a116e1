import { nodesGroup, nodeUserPrefix, type UserInfo } from '../../../requests/user-info.js';
import { componentRoles } from '../../policy/component-roles.js';
import { type Attributes, type Authorizer, type Decision, noOpinion, noRules, type RuleSet } from '../authorizer.js';
import { allowsRequest } from '../rbac/rule-matching.js';
import { decideNodeAccess } from './decide.js';
import type { NodeGraph } from './node-graph.js';
import type { NodeMachines } from './node-machines.js';

const allowed: Decision = { verdict: 'allow', reason: '' };
const notEnumerable: RuleSet = {
  ...noRules,
  incomplete: true,
  error: 'node authorizer does not support user rule resolution',
};

/**
 * The Node authorizer. A kubelet may access its own node, its pods and the objects that they
 * reference, so a stolen kubelet certificate compromises only one node.
 */
export function nodeAuthorizer(graph: NodeGraph, machines: NodeMachines): Authorizer {
  const nodeRules = componentRoles.find((role) => role.name === 'system:node')?.rules ?? [];
  return {
    name: 'Node',
    authorize(attributes: Attributes): Decision {
      const node = nodeOf(attributes.user);
      if (node === undefined) return noOpinion;
      if (node === '') {
        return { verdict: 'no-opinion', reason: `unknown node for user ${JSON.stringify(attributes.user.username)}` };
      }
      const special = attributes.isResourceRequest ? decideNodeAccess(node, attributes, graph) : undefined;
      const denial = special === undefined ? undefined : machines.denial(node, attributes);
      if (denial !== undefined) return { verdict: 'deny', reason: denial };
      if (special !== undefined) return special === 'allow' ? allowed : { verdict: 'no-opinion', reason: special.reason };
      return nodeRules.some(allowsRequest(attributes)) ? allowed : noOpinion;
    },
    rulesFor: (user: UserInfo): RuleSet => (nodeOf(user) === undefined ? noRules : notEnumerable),
  };
}

/** @returns the node's name, which may be empty, or undefined if the user is not a node */
export function nodeOf(user: UserInfo): string | undefined {
  if (!user.username.startsWith(nodeUserPrefix) || !user.groups.includes(nodesGroup)) return undefined;
  return user.username.slice(nodeUserPrefix.length);
}
