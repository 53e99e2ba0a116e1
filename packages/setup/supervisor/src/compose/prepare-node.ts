import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { errorMessage, ignoreCodes } from '@flotilla/base';

const cgroupRoot = '/sys/fs/cgroup';
/** The leaf cgroup for the container's own processes. `prepareParentCgroup` recognizes it by name. */
const leaf = `${cgroupRoot}/control`;
const moveAttemptsMax = 10;

/**
 * Prepares a Docker container to run pods. A step that fails disables only its own feature.
 * @param resolvConf the file that the kubelet reads instead of /etc/resolv.conf
 */
export function prepareNode(resolvConf: string, nameServers: readonly string[], warn: (message: string) => void): void {
  const steps = {
    'write the resolver settings for pods': () =>
      writeFileSync(resolvConf, podResolvConf(readFileSync('/etc/resolv.conf', 'utf8'), nameServers)),
    'make the network sysctls writable, which hostPorts need': openNetworkSysctls,
    'delegate the cgroup, which CPU and memory limits need': delegateCgroup,
  };
  for (const [purpose, step] of Object.entries(steps)) {
    try {
      step();
    } catch (error) {
      warn(`Warning: failed to ${purpose}: ${errorMessage(error)}`);
    }
  }
}

/**
 * Builds the resolv.conf for pods. They cannot reach Docker's resolver on the node's loopback interface, so
 * it lists name servers that forward to that resolver.
 */
function podResolvConf(ofNode: string, nameServers: readonly string[]): string {
  return ofNode.replace(/^nameserver\s+127\.0\.0\.11$/m, nameServers.map((address) => `nameserver ${address}`).join('\n'));
}

/**
 * Makes /proc/sys/net writable. The rest of /proc/sys stays read-only, as Docker mounts it, because it does
 * not belong to the container.
 */
function openNetworkSysctls(): void {
  mount('--bind', '/proc/sys/net', '/proc/sys/net');
  mount('-o', 'remount,bind,rw', '/proc/sys/net');
}

/**
 * Makes the container's cgroup v2 writable, and moves its processes into a leaf: a cgroup with
 * processes cannot enable controllers for its children. `docker exec` then joins the cgroup of PID 1.
 */
function delegateCgroup(): void {
  // Skip delegation without `cgroup.type`. That file is missing with cgroup v1, and in the machine's root
  // cgroup, which a container without a cgroup namespace sees.
  if (!existsSync(`${cgroupRoot}/cgroup.type`)) return;
  mount('-o', 'remount,bind,rw', cgroupRoot);
  mkdirSync(leaf, { recursive: true });
  for (let attempt = 1; ; attempt++) {
    try {
      for (const pid of readFileSync(`${cgroupRoot}/cgroup.procs`, 'utf8').match(/\d+/g) ?? [])
        writeFileSync(`${leaf}/cgroup.procs`, pid);
      writeFileSync(`${cgroupRoot}/cgroup.subtree_control`, '+cpu +memory');
      return;
    } catch (error) {
      if (attempt === moveAttemptsMax) throw error;
      // retry, because a Docker health check process has just started or exited in the cgroup
      ignoreCodes('EBUSY', 'ESRCH')(error);
    }
  }
}

function mount(...args: readonly string[]): void {
  execFileSync('mount', args, { stdio: 'pipe' });
}
