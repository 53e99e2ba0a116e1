/** What the objects of a Compose file ask of the kubelet, the proxy and DNS, where Kubernetes has no field for Docker's behavior. */

export const composeNames = {
  /** A pod's label: the name of its Compose service, as a DNS label. */
  serviceLabel: 'flotilla.local/service',
  /** A pod's annotation: `ComposePod` as JSON. */
  podAnnotation: 'flotilla.local/compose',
  /** A further annotation of such a pod: `ComposeLimits` as JSON. Kubelets of 0.10 ignore it, but would reject these fields in the first. */
  limitsAnnotation: 'flotilla.local/compose-limits',
  /** The reason of a pod's event about one of those limits that its node has changed, or cannot apply. */
  clampedReason: 'LimitClamped',
  /** A Node's label, `true` if its kubelet applies `podAnnotation`. Such pods select it, so that no other node ignores it. */
  nodeLabel: 'flotilla.local/compose',
  /** A Service's annotation. With `true`, its cluster IP leads to the pods on every TCP and UDP port. */
  allPortsAnnotation: 'flotilla.local/all-ports',
  /** The name of the only port of such a Service if its service declares none. */
  noPortName: 'none',
  /** A Service's annotation: further names within its namespace, separated by commas. They may have underscores and dots. */
  aliasesAnnotation: 'flotilla.local/aliases',
  /**
   * In such a pod, a variable with this prefix holds a confidential argument. It replaces `$(NAME)` in the commands of the
   * container and of its probes and hooks, and the container does not get it.
   */
  argumentPrefix: 'FLOTILLA_ARGUMENT_',
} as const;

/**
 * A pod with this annotation also gets no `KUBERNETES_*` variables, and its Secret volumes keep the content that they had first.
 * `user`, `groups`, `stopSignal` and `fill` apply to `spec.containers`, not to init or ephemeral containers.
 */
export interface ComposePod {
  /** Replaces the image's `USER`, so it may have names. */
  readonly user?: string;
  /** Supplementary groups, by their names in the image. */
  readonly groups?: readonly string[];
  /** Replaces the image's `STOPSIGNAL`. */
  readonly stopSignal?: string;
  /** The mount paths whose volume, while it is empty, gets the files, owner and mode that the image has there. It must be a claim or an emptyDir. */
  readonly fill?: readonly string[];
  /** Names that `/etc/hosts` resolves to the pod's own IP, so that a program can listen on them. */
  readonly names?: readonly string[];
  /** How long a container may run before its startup probe counts as failing. It is not restarted for that. */
  readonly healthyWithinSeconds?: number;
}

export const ulimitNames: readonly string[] =
  'cpu fsize data stack core rss nproc nofile memlock as locks sigpending msgqueue nice rtprio rttime'.split(' ');

/** Applies to `spec.containers`, as far as the node permits. */
export interface ComposeLimits {
  /** The most processes and threads. */
  readonly pids?: number;
  /** The soft and the hard limit, by one of `ulimitNames`. -1 is unlimited. */
  readonly ulimits?: Readonly<Record<string, readonly [soft: number, hard: number]>>;
  readonly oomScoreAdj?: number;
  /** The mount options by path. At each start, an empty tmpfs takes the place of the volume that the pod mounts there. */
  readonly tmpfs?: Readonly<Record<string, readonly string[]>>;
}

/** Leaves out the options that reach beyond the mount, such as `bind` and `shared`. */
export function isTmpfsOption(text: string): boolean {
  const flag = /^(r[ow]|a?sync|dirsync|(no)?(exec|suid|dev|(dir|rel|strict)?atime))$/;
  return flag.test(text) || /^(size=\d+[kmgt%]?|nr_(inodes|blocks)=\d+[kmg]?|mode=[0-7]{1,5}|[ug]id=\d{1,10})$/.test(text);
}

interface Annotated {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> | undefined };
}

/** Whether a pod has the annotation, valid or not. */
export function isComposePod({ metadata }: Annotated): boolean {
  return metadata.annotations?.[composeNames.podAnnotation] !== undefined;
}

export function hasAllPorts({ metadata }: Annotated): boolean {
  return metadata.annotations?.[composeNames.allPortsAnnotation] === 'true';
}

/** Whether a text can be one of a pod's `names` or of a Service's aliases. */
export function isComposeHostName(text: string): boolean {
  return text.length <= 253 && text.split('.').every((label) => /^[\w-]{1,63}$/.test(label));
}
