import type { Daemon } from '@flotilla/process';

/**
 * The daemons that the executable can run. They are loaded by name at run time, so the CLI does not depend on their code, and
 * each process loads only its own. "imports" in package.json, and in the bundle's package.json, maps the names to files.
 */
export const daemonNames = [
  'store',
  'apiserver',
  'scheduler',
  'controller-manager',
  'cloud-controller-manager',
  'kubelet',
  'proxy',
  'loadbalancer',
  'dns',
  'port-forwarder',
  'metrics',
  'gateway',
  'dashboard',
] as const;

export type DaemonName = (typeof daemonNames)[number];

/** Returns the daemon that a command-line argument names. */
export function daemonNamed(argument: string | undefined): DaemonName | undefined {
  return daemonNames.find((name) => name === argument);
}

export async function loadDaemon(name: DaemonName): Promise<Daemon> {
  const module: { readonly daemon: Daemon } = await import(`#daemon/${name}`);
  return module.daemon;
}
