/** A line of `flotilla status -o json`. */
export interface HostProcess {
  readonly name: string;
  readonly component: string;
  readonly host: string;
  readonly role: string;
  readonly pid: number;
  readonly healthy: boolean;
}

/** Reverts a fault. */
export type Repair = () => Promise<unknown>;

/** A cluster of any kind, with three store members and three nodes. */
export interface SiteCluster {
  readonly kubeconfig: string;
  /** A URL of the API that outlives the victim. */
  readonly apiServer: string;
  readonly nodes: readonly [victim: string, visited: string, other: string];
  /** The URL that each visitor requests, by the visitor's name. */
  readonly urls: Readonly<Record<string, string>>;
  processes(): Promise<readonly HostProcess[]>;
  control(action: 'stop' | 'start' | 'restart', processes: readonly HostProcess[]): Promise<unknown>;
  /** Runs a script as root on a node. */
  shell(node: string, script: string): Promise<string>;
  /** Gives the victim the roles whose loss costs the most, if nodes have any. */
  promoteVictim?(): Promise<void>;
  partitionVictim(): Promise<Repair>;
  powerOffVictim(): Promise<Repair>;
  /** Stops the pods and the daemons in order, then powers off. Only machines have it. */
  shutDownVictim?(): Promise<Repair>;
  /** Suspends all processes and drops all packets, as a hypervisor's pause does. Only machines have it. */
  pauseVictim?(): Promise<Repair>;
}

export function parseStatus(json: string): readonly HostProcess[] {
  return (JSON.parse(json) as { readonly processes: readonly HostProcess[] }).processes;
}

export function namesOf(processes: readonly HostProcess[]): readonly string[] {
  return processes.map(({ name }) => name);
}
