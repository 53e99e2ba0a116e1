/** The names through which the gateway, the ACME controller and `flotilla why` agree on what namespaces share. */
export const gatewaySharing = {
  /** On an Ingress: the other namespaces that may use its hosts, separated by commas, or `*`. */
  shareHosts: 'gateway.flotilla.local/share-hosts',
  /** On an Ingress: the namespaces that may solve ACME challenges for its hosts, and so obtain their certificates. */
  allowChallenges: 'gateway.flotilla.local/allow-challenges',
  /** On a Service: the other namespaces whose ExternalName Services and `auth-url` may name it, in the same format. */
  allowNamespaces: 'gateway.flotilla.local/allow-namespaces',
  /** On a Namespace, which only administrators can edit: `true` lets its backends be anywhere in the cluster. */
  allowClusterBackends: 'gateway.flotilla.local/allow-cluster-backends',
  /** The reason of the event that lists the other users of an object's hosts. */
  sharedReason: 'HostUsers',
} as const;

/** Whether the value of `shareHosts` or `allowNamespaces` includes a namespace. */
export function listsNamespace(value: string | undefined, namespace: string): boolean {
  return (value ?? '').split(/[\s,]+/).some((entry) => entry === '*' || entry === namespace);
}
