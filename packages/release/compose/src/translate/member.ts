import { type Choices, readExtension } from './choices.ts';
import type { Facts, ImageFacts } from './facts.ts';
import { imageNameOf, type Project, type Service } from './model.ts';
import { toLabel } from './names.ts';
import type { KeyPath, Report } from './report.ts';
import type { RunningService } from './running.ts';
import { type Schedule, scheduleOf } from './schedule.ts';

const backupKeys = ['pre_backup', 'post_backup', 'backup_pause', 'backup_timeout'] as const;
const extensionKeys = ['site', 'publish', 'job', 'schedule', 'timezone', ...backupKeys] as const;
/** The keys of `x-flotilla` that are options of the service's sites. */
export const siteKeys = [
  'passwords',
  'password_file',
  'allow',
  'login',
  'login_page',
  'login_headers',
  'certificate',
  'certificate_key',
  'timeout',
  'redirect_www',
  'compression',
  'annotations',
] as const;
export type SiteKey = (typeof siteKeys)[number];

/** What all parts of one translation share. */
export interface Context {
  readonly project: Project;
  readonly facts: Facts;
  /** The flags, and those of earlier releases. */
  readonly choices: Choices;
  readonly running: readonly RunningService[];
  readonly report: Report;
}

/** A service of the project, with what the owner has decided about it. */
export interface Member {
  /** As in the file. */
  readonly name: string;
  /** The name of its objects. */
  readonly label: string;
  readonly path: KeyPath;
  readonly service: Service;
  readonly imageName: string;
  readonly image: ImageFacts | undefined;
  readonly replicas: number;
  /** Whether it runs to completion, in a release or on a schedule. */
  readonly isJob: boolean;
  readonly schedule: Schedule | undefined;
  /** Each as `[PORT=]HOST[/PATH]`. */
  readonly sites: readonly string[];
  /** Container ports. */
  readonly published: readonly string[];
}

export function membersOf(context: Context): readonly Member[] {
  const { project, facts, report } = context;
  const members = Object.entries(project.services).map(([name, service]) => memberOf(context, name, service));

  for (const [label, [first, ...others]] of Map.groupBy(members, (member) => member.label))
    for (const { path } of others) report.refuse(path, `would have the name ${label}, as ${first?.name} has; rename one of them`);

  const flagged = { '--site': facts.flags.sites, '--publish': facts.flags.published };
  const names = Object.keys(project.services);
  for (const [flag, byService] of Object.entries(flagged))
    for (const name of Object.keys(byService).filter((one) => !names.includes(one)))
      report.refuse([], `${flag}: the project has no service ${name}; it has ${names.join(', ')}`);
  return members;
}

function memberOf({ project, facts, choices, report }: Context, name: string, service: Service): Member {
  const path = ['services', name];
  const extension = readExtension(service['x-flotilla'], extensionKeys, path, report, siteKeys);
  const sites = ownValue(choices.sites, name) ?? extension.site ?? [];
  const published = ownValue(choices.published, name) ?? extension.publish ?? [];

  const [stated] = extension.job ?? [];
  if (stated !== undefined && stated !== 'true' && stated !== 'false')
    report.refuse([...path, 'x-flotilla', 'job'], 'must be true or false');
  const conditions = Object.values(project.services).map((other) => ownValue(other.depends_on ?? {}, name)?.condition);
  const isAwaited = conditions.includes('service_completed_successfully');
  const image = ownValue(facts.images, name);
  const serves = sites.length + published.length > 0 || conditions.includes('service_healthy');
  const schedule = scheduleOf(extension, path, report);
  const seemsToEnd = !isAwaited && schedule === undefined && stated === undefined && !serves && runsOnce(service, image);
  if (seemsToEnd)
    report.note(`Runs once: ${name}, because it has no port and never restarts. For a server, set "x-flotilla: { job: false }"`);
  const isJob = isAwaited || seemsToEnd || stated === 'true' || schedule !== undefined;
  if (isJob && sites.length + published.length > 0) report.refuse(path, 'runs to completion, so it cannot be published');
  if (isAwaited && stated === 'false')
    report.refuse([...path, 'x-flotilla', 'job'], 'cannot be false, because another service waits for it to complete');
  if (schedule !== undefined && stated === 'false')
    report.refuse([...path, 'x-flotilla', 'job'], 'cannot be false, because the service has a schedule; remove one of them');
  if (schedule !== undefined && conditions.some((condition) => condition !== undefined))
    report.refuse(path, 'runs only on its schedule, so no service can depend on it; remove it from their depends_on');

  const replicas = service.deploy?.replicas ?? service.scale ?? 1;
  return {
    name,
    label: toLabel(name),
    path,
    service,
    imageName: imageNameOf(project, name),
    image,
    // Zero keeps Docker Compose, which knows no schedule, from running the task at each start.
    replicas: schedule === undefined ? replicas : Math.max(replicas, 1),
    isJob,
    schedule,
    sites,
    published,
  };
}

/** A server often lacks `restart` too, so only a stated "no" counts. */
function runsOnce(service: Service, image: ImageFacts | undefined): boolean {
  const { restart, deploy, ports = [], expose = [], healthcheck, command, entrypoint } = service;
  const neverRestarts = restart === 'no' || deploy?.restart_policy?.condition === 'none';
  const hasCheck = healthcheck !== undefined && healthcheck.disable !== true;
  // Arguments such as `--appendonly yes` only configure the image's server.
  const runsImageProgram = !entrypoint && (command?.[0] ?? '-').startsWith('-');
  const isServer = runsImageProgram && image !== undefined && (image.ports.length > 0 || image.healthcheck !== undefined);
  return neverRestarts && ports.length + expose.length === 0 && !hasCheck && !isServer;
}

/** A service or volume may be called `constructor`. */
export function ownValue<T>(record: Readonly<Record<string, T>>, key: string): T | undefined {
  return Object.hasOwn(record, key) ? record[key] : undefined;
}
