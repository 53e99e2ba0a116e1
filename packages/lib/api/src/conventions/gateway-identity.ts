/** The identity with which a node's gateway authenticates. The signer of `proxyIdentity` issues its certificate. */
export const gatewayIdentity = {
  /** Any node can get a certificate of this group, so permissions go to the users of the chosen nodes instead. */
  group: 'flotilla:gateways',
  user: (node: string): string => `flotilla:gateway:${node}`,
  /** The name of the gateways' ClusterRole, of the Role in each namespace that lists their Secrets, and of the bindings. */
  role: 'flotilla:node-gateway',
  /** Chooses the Nodes that run a gateway. NodeRestriction keeps a node from labelling itself. */
  nodeLabel: 'node-role.kubernetes.io/gateway',
} as const;
