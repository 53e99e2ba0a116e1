/** What happens to each key of the Compose specification. `reference/compose.md` lists the same, which a test checks. */

import { isRecord } from '@flotilla/api';
import type { Project } from './model.ts';
import type { KeyPath, Report } from './report.ts';

type Verdict = 'works' | { readonly ignored: string } | { readonly refused: string };
/** A function decides by the key's value. A key without an entry is refused, unless an entry names one of its own keys. */
type Rules = Readonly<Record<string, Verdict | ((value: unknown) => Verdict)>>;

function rules(...groups: readonly (readonly [keys: string, verdict: Rules[string]])[]): Rules {
  return Object.fromEntries(groups.flatMap(([keys, verdict]) => keys.split(/\s+/).map((key) => [key, verdict])));
}

const forDocker = { ignored: "only Docker's tools read that" };
const forSwarm = { ignored: 'that is for Swarm, and Compose ignores it too' };
const byNode = { ignored: 'the node decides that' };
const byCluster = { ignored: 'the cluster has one network, and assigns its addresses' };
const sharesNamespace = {
  refused: 'a service cannot join the namespaces of its machine or of another container; remove the line',
};
const needsDevice = { refused: 'a service cannot have a device of its machine; remove the line, or release it from a manifest' };
const unlessOneOf =
  (accepted: readonly unknown[], verdict: Verdict) =>
  (value: unknown): Verdict =>
    accepted.includes(value) ? 'works' : verdict;

export const serviceRules: Rules = rules(
  // Compose itself applies `build`, `env_file`, `extends` and `profiles`.
  [
    `build cap_add cap_drop command configs container_name cpus depends_on dns_opt dns_search entrypoint env_file environment expose
    extends extra_hosts group_add healthcheck hostname image init links mem_limit mem_reservation platform ports profiles pull_policy
    read_only restart scale secrets security_opt shm_size stdin_open stop_grace_period stop_signal sysctls tmpfs tty user volumes
    volumes_from working_dir privileged x-flotilla post_start.*.command pre_stop.*.command networks.*.aliases deploy.replicas
    deploy.resources.limits.cpus deploy.resources.limits.memory deploy.resources.reservations.cpus
    deploy.resources.reservations.memory deploy.update_config.order deploy.restart_policy
    deploy.resources.limits.pids oom_score_adj pids_limit ulimits`,
    'works',
  ],
  ['annotations attach deploy.labels develop label_file', forDocker],
  ['labels', { ignored: "only Docker's tools read them; --site publishes a site" }],
  ['logging', { ignored: 'the node keeps and rotates all logs' }],
  ['dns', { ignored: "the cluster's DNS forwards other names; the ConfigMap coredns-custom sets where to" }],
  ['domainname', { ignored: 'a container has only a host name, which may have dots' }],
  ['pull_refresh_after', { ignored: 'a release pulls only a missing image, unless pull_policy is always' }],
  [
    `blkio_config cgroup_parent cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpuset
    mem_swappiness memswap_limit oom_kill_disable storage_opt`,
    byNode,
  ],
  [
    `deploy.endpoint_mode deploy.mode deploy.placement deploy.rollback_config deploy.resources.reservations.generic_resources
    deploy.update_config.delay deploy.update_config.failure_action deploy.update_config.max_failure_ratio
    deploy.update_config.monitor deploy.update_config.parallelism`,
    forSwarm,
  ],
  [
    `mac_address networks.*.driver_opts networks.*.gw_priority networks.*.interface_name networks.*.mac_address networks.*.priority
    networks.*.use_service_name_alias`,
    byCluster,
  ],
  [
    'networks.*.ipv4_address networks.*.ipv6_address networks.*.link_local_ips',
    { refused: "the cluster assigns all addresses; remove the line, and use the service's name" },
  ],
  [
    'network_mode',
    unlessOneOf(['bridge', 'default', 'none'], {
      refused: 'a service has a network of its own; remove the line, reach other services by name, and use --site or --publish',
    }),
  ],
  ['ipc', unlessOneOf(['private', 'shareable'], sharesNamespace)],
  ['cgroup', unlessOneOf(['private'], sharesNamespace)],
  ['pid uts', sharesNamespace],
  ['userns_mode', unlessOneOf(['host'], { refused: "a service has its node's user IDs; remove the line" })],
  ['runtime', unlessOneOf(['runc'], { refused: 'a node has one runtime; remove the line, or release it from a manifest' })],
  ['isolation', unlessOneOf(['default'], { refused: 'that is for Windows containers, and nodes are Linux' })],
  ['credential_spec', { refused: 'that is for Windows containers, and nodes are Linux' }],
  ['deploy.resources.reservations.devices device_cgroup_rules devices gpus', needsDevice],
  ['use_api_socket', { refused: 'nodes have no Docker engine; remove the service, or put it into a profile' }],
  ['models provider', { refused: "Docker's plugins do not run in a cluster; run that as a service of its own" }],
  ['external_links', { refused: 'those containers are not in the cluster; add them to the project' }],
  ['umask', { refused: 'a pod has no such setting; set it in the command' }],
  ['pre_start', { refused: 'make the step a service, and depend on it with "condition: service_completed_successfully"' }],
  [
    `post_start.*.environment post_start.*.privileged post_start.*.user post_start.*.working_dir
    pre_stop.*.environment pre_stop.*.privileged pre_stop.*.user pre_stop.*.working_dir`,
    { refused: "a hook runs like the container's own command; remove the line" },
  ],
);

export const projectRules: Rules = rules(
  [
    `name version include services x-flotilla networks.*.name networks.*.internal volumes.*.name volumes.*.external
    volumes.*.x-flotilla secrets.*.name secrets.*.file secrets.*.environment configs.*.name configs.*.file configs.*.environment
    configs.*.content networks.*.external`,
    'works',
  ],
  ['networks.*.labels volumes.*.labels secrets.*.labels configs.*.labels', forDocker],
  ['networks.*.driver', unlessOneOf(['bridge'], byCluster)],
  ['networks.*.attachable networks.*.driver_opts networks.*.enable_ipv4 networks.*.enable_ipv6 networks.*.ipam', byCluster],
  [
    'volumes.*.driver volumes.*.driver_opts',
    unlessOneOf(['local'], {
      refused: 'a volume is a claim; remove the line, or create the claim and mark the volume as external',
    }),
  ],
  [
    `secrets.*.external secrets.*.driver secrets.*.driver_opts secrets.*.template_driver configs.*.external
    configs.*.template_driver`,
    { refused: 'that is for Swarm; give it a "file" or an "environment" variable' },
  ],
  ['models', { refused: "Docker's plugins do not run in a cluster; run that as a service of its own" }],
  ['jobs', { refused: 'make it a service, with "x-flotilla: { schedule: … }" if it is periodic' }],
);

/** Reports the keys that are ignored or refused. */
export function checkKeys(project: Project, report: Report): void {
  check(project, { table: projectRules, root: [], report }, []);
  for (const [name, service] of Object.entries(project.services))
    check(service, { table: serviceRules, root: ['services', name], report }, []);
}

/** Compose itself refuses a key that does not begin with `x-`. */
const likeOwnExtension = /^x-fl[ao]*t+[aeiy]?l+i?as?$/i;

interface Walk {
  readonly table: Rules;
  readonly root: KeyPath;
  readonly report: Report;
}

function check(parent: unknown, walk: Walk, parentPath: KeyPath, parentPattern = ''): void {
  const { table, root, report } = walk;
  const patterns = Object.keys(table);
  const hasNames = patterns.some((other) => other.startsWith(`${parentPattern}*.`));

  for (const [key, value] of Object.entries(parent ?? {})) {
    const isOthersExtension = !hasNames && key.startsWith('x-') && key !== 'x-flotilla';
    // If it were skipped, a site would lack its protection.
    if (isOthersExtension && likeOwnExtension.test(key) && patterns.includes(`${parentPattern}x-flotilla`))
      report.refuse([...root, ...parentPath, key], 'is misspelled; write x-flotilla');
    if (isOthersExtension || isBlank(value)) continue;

    const path = [...parentPath, key];
    const pattern = `${parentPattern}${hasNames ? '*' : key}`;
    if (patterns.some((other) => other.startsWith(`${pattern}.`))) {
      check(value, walk, path, `${pattern}.`);
      continue;
    }

    const rule = Object.hasOwn(table, pattern) ? table[pattern] : undefined;
    const verdict =
      typeof rule === 'function' ? rule(value) : (rule ?? { refused: 'Flotilla does not know this key; remove it' });
    if (verdict === 'works') continue;
    if ('refused' in verdict) report.refuse([...root, ...path], verdict.refused);
    else if (root.length > 0) report.ignore(root.at(-1) ?? '', path.join('.'), verdict.ignored);
    else report.ignore(`${path[0]?.slice(0, -1)} ${path[1]}`, key, verdict.ignored);
  }
}

/** Compose prints some keys that the file does not have, such as `ipam: {}`. */
function isBlank(value: unknown): boolean {
  if (isRecord(value) || Array.isArray(value)) return Object.keys(value).length === 0;
  return value === null || value === false || value === '';
}
