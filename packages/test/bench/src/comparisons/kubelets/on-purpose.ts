/**
 * Intended differences from the stock kubelet, where Flotilla's output is more useful, by scenario
 * and object.
 */
const onPurpose: readonly (readonly [what: RegExp, why: string])[] = [
  [/^deletion\S* Log\//, 'logs of a deleted pod can be read until it is gone'],
  [/^deletion Pod\/over .*observedGeneration/, 'observedGeneration of a terminated pod reflects its deletion'],
  [/^commands .*Pod\/folder .*exec: /, 'executing a directory is reported as such, as in newer versions of runc'],
  [/^readiness Event .* Pod\/(grpc-nobody|no-program|no-such-port) /, 'events explain why a probe got no response'],
  [/^liveness Event Normal Killing .* Pod\/badly-never /, 'the event names the probe that stopped the pod'],
  [/^(hooks|deletion-with-hooks) Pod\/badly .*waiting\.message/, 'the status describes a failed hook in its own words'],
  [
    /^deletion-before-the-start Pod\/initializing .*Ready\]/,
    'a pod that failed while it was initialized is not ready for that reason',
  ],
  [/^slow-start Log\//, 'the log of a container can be read while its postStart hook runs'],
  [/^names Log\/on-the-host/, "nodes that share a machine have names of their own, and so have pods on a node's network"],
  [/^static-pods .*observedGeneration/, 'static pods report observedGeneration like other pods'],
  [
    /^volumes-missing Event Warning FailedMount .* Pod\/(no-claim|no-key): /,
    'events name the object that is missing, and no other volume',
  ],
  [/^too-large (Log|Pod)\/(fills|writes)[ /]/, 'the containers of an evicted pod are terminated, not "unknown"'],
  [/^resize Pod\/grows .*lastProbeTime/, 'a rejected resize does not update the status on every sync'],
  [
    /^ephemeral-containers Pod\/looked-into .*\[h\]/,
    'an ephemeral container whose executable is missing is terminated, not waiting',
  ],
  [
    /^(commands|ephemeral-containers) Log\/\S+ \.text: "("|runc run failed: )/,
    "runc's start error also appears in the container's log",
  ],
  [/^inside-view \S+pids\.max:/, 'a container is limited to 8,192 processes'],
  [
    /^inside-view \S+fd\/0'_->_'(pipe|\/dev\/null)/,
    'without stdin, runc in the foreground provides an empty pipe instead of /dev/null',
  ],
  [
    /^inside-view \S+:sysctls:(ip_unprivileged_port_start|ping_group_range):/,
    'every user may ping and bind low ports, as under containerd 2 but not 1',
  ],
  [/^inside-view Answer\/terminal:limits:Max_realtime_timeout/, 'RLIMIT_RTTIME marks the processes of a container on a terminal'],
  [/ontainerStatuses\S*\.user\b/, "a container's user is reported, as under containerd 2 but not 1"],
];

/** Recognizes intended differences and counts them by reason. */
export class Meant {
  readonly #counts = new Map<string, number>();

  /**
   * Whether a line is an intended difference from the stock kubelet; if so, counts it.
   * @param line such as `SCENARIO Pod/web .status.phase: "Running"`
   */
  readonly has = (line: string): boolean => {
    const why = onPurpose.find(([what]) => what.test(line))?.[1];
    if (why !== undefined) this.#counts.set(why, (this.#counts.get(why) ?? 0) + 1);
    return why !== undefined;
  };

  /** One `count: reason` line for each kind of intended difference that occurred. */
  get reasons(): readonly string[] {
    return [...this.#counts].map(([why, count]) => `${count}: ${why}`);
  }
}
