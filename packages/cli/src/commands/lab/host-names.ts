/**
 * The names that select a host instead of a process. A host whose supervisor is slow to respond is missing from `hosts`,
 * but its processes are listed. The load balancer's host has the name of its process.
 */
export function namesOfHosts(
  hosts: readonly { readonly name: string }[],
  processes: readonly { readonly name: string; readonly host: string }[],
): readonly string[] {
  const processNames = new Set(processes.map(({ name }) => name));
  return [...hosts.map(({ name }) => name), ...processes.map(({ host }) => host).filter((host) => !processNames.has(host))];
}
