/** What Kubernetes' kubelet writes on what it makes, so that other tools find their way too. */
export const labels = {
  podName: 'io.kubernetes.pod.name',
  podNamespace: 'io.kubernetes.pod.namespace',
  podUid: 'io.kubernetes.pod.uid',
  containerName: 'io.kubernetes.container.name',
  /** Ours: several nodes may share a runtime, and other tools use it too. What does not bear this node's name is not touched. */
  node: 'io.flotilla.node',
} as const;

export const annotations = {
  hash: 'io.kubernetes.container.hash',
  restartCount: 'io.kubernetes.container.restartCount',
  /** Ours: the sandbox of a container, which only lists tell. */
  sandboxId: 'io.flotilla.sandbox-id',
  /** Ours: there if the container has a terminal, which who attaches has to know. */
  tty: 'io.flotilla.tty',
  /** Ours: the sandbox's own configuration, which CRI wants to see again with each container. */
  sandboxConfig: 'io.flotilla.sandbox-config',
} as const;
