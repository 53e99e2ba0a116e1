import { resolve } from 'node:path';
import type { KubernetesObject } from '@flotilla/api';
import { defined } from '@flotilla/base';
import { withField } from '@flotilla/records';
import { checkAttachedData } from './attached-data.ts';
import { type Choices, readExtension, withRemembered } from './choices.ts';
import { type DataCopy, isFirstCopyOfData } from './data-directory.ts';
import { withoutDeviceVolumes } from './device-volumes.ts';
import type { Facts, Memory } from './facts.ts';
import { keptAliases, keptLogins, keptServices } from './kept-services.ts';
import { checkKeys } from './keys.ts';
import { manifest } from './manifest.ts';
import { type Context, membersOf } from './member.ts';
import type { Project } from './model.ts';
import { mountsOf } from './mounts.ts';
import { checkNames, policyOf, serviceOf } from './network.ts';
import { inStartOrder } from './order.ts';
import { adviseOnProxies, ownProxies } from './own-proxy.ts';
import { checkFileNodes, placeMembers } from './placement.ts';
import { needsNoOverlap, portToAwait, sitesOf } from './ports.ts';
import { checkProtection } from './protection.ts';
import { closedPorts, gatewayPortsOf, loadBalancerOf, publishedPorts, siteObjectsOf } from './publish.ts';
import { abridged, type Problem, Report } from './report.ts';
import { runningServices } from './running.ts';
import type { Sent } from './sent-files.ts';
import { checkSharedNetworks } from './shared-networks.ts';
import { siteOptionsOf } from './site-options.ts';
import { pathSubject, Storage } from './storage.ts';
import { vanishedVariables } from './vanished-variables.ts';
import { workloadOf } from './workload.ts';

export interface Translation {
  /** In the order of their release. They are incomplete if there are problems. */
  readonly objects: readonly KubernetesObject[];
  readonly problems: readonly Problem[];
  /** Lines for the plan. */
  readonly notes: readonly string[];
  /** Each completes "Not sent:". */
  readonly unsent: readonly string[];
  readonly copies: readonly DataCopy[];
  /** What `withArchives` must add to the objects: by the label of each service, and then by the name of a volume. */
  readonly archives: ReadonlyMap<string, ReadonlyMap<string, Sent>>;
  /** The policies of services outside the release that must admit its new ones. */
  readonly keptPolicies: readonly KubernetesObject[];
}

/** The ConfigMap with a project's `Memory`, which is JSON under this key. */
export const memoryKey = 'project.json';
export function memoryName(application: string): string {
  return `${application}-compose`;
}

/** Turns Compose's model of a project into ordinary objects. It is pure, given that `readHostPath` always answers alike. */
export function translate(written: Project, given: Facts): Translation {
  const facts = withPathSubjects(given);
  const project = withoutDeviceVolumes(written, facts.directory);
  const report = new Report();
  const choices = withRemembered(facts.flags, facts.memory, facts.memory.namespace !== facts.namespace);
  const context: Context = { project, facts, report, choices, running: runningServices(facts) };
  checkKeys(project, report);
  readExtension(Reflect.get(project, 'x-flotilla'), [], [], report);
  const unset = unsetVariables(context);

  const members = inStartOrder(membersOf(context));
  checkNames(context, members);
  const ambiguous = checkSharedNetworks(context, members);
  const storage = new Storage(context);
  const parts = members.map((member) => {
    const [sites, published] = [sitesOf(context, member), publishedPorts(context, member)];
    const options = siteOptionsOf(context, member, members, sites);
    return { member, sites, options, published, mounts: mountsOf(context, storage, member, members) };
  });
  for (const subject of [...Object.keys(facts.flags.mounts), ...facts.flags.sent].filter((one) => !storage.subjects.has(one))) {
    const kind = members.some(({ image }) => image === undefined) && subject.includes(':') ? 'image' : 'refusal';
    report.add({
      kind,
      path: [],
      text: `--mount: the project mounts no ${subject}; it has ${[...storage.subjects].join(', ') || 'none'}`,
    });
  }

  checkAttachedData(context, members, storage.uses);
  const proxies = ownProxies(context, members);
  adviseOnProxies(context, proxies, parts);
  const unprotected = checkProtection(context, parts, proxies);
  const kept = keptServices(context, members);
  const logins = keptLogins(context, members);

  const placements = placeMembers(
    context,
    parts.map(({ member, mounts }) => ({ member, claims: mounts.claims })),
  );
  for (const { member, mounts } of parts)
    if (mounts.forNodes !== undefined || storage.copies.some(({ claim }) => mounts.claims.includes(claim)))
      checkFileNodes(context, { member, claims: placements.get(member)?.claims ?? [] });

  // Every name resolves, and every policy holds, before the first pod starts.
  const objects = [
    ...storage.objects,
    ...parts.map(({ member, published }) =>
      policyOf(context, member, members, {
        gatewayPorts: gatewayPortsOf(member, parts, logins),
        published: published.map(({ port, protocol }) => ({ port, protocol })),
        keptPeers: kept.filter(({ peers }) => peers.includes(member)).map(({ label }) => label),
      }),
    ),
    ...members.flatMap((member) =>
      member.isJob
        ? []
        : serviceOf(context, member, members, gatewayPortsOf(member, parts, logins), keptAliases(context, member, members, kept)),
    ),
    ...parts.flatMap(({ member, mounts, sites }) =>
      workloadOf(context, member, {
        members,
        mounts,
        readableByAll: storage.sent.readableByAll,
        placement: defined(placements.get(member), member.name),
        portToAwait: portToAwait(context, member, sites),
      }),
    ),
    ...parts.flatMap((part) => [...siteObjectsOf(part), ...loadBalancerOf(part.member, part.published)]),
    memoryOf(context, storage, { unset, unprotected, ambiguous }),
  ];
  checkVariables(context, unset, vanishedVariables(context, members, objects));

  const closed = parts.flatMap(({ member, sites, published }) =>
    closedPorts(member, [...sites, ...published]).map((port) => `${member.name}:${port}`),
  );
  if (closed.length > 0)
    report.note(
      `Not published: ${abridged(closed)}. Other services reach them; visitors need --site SERVICE=HOST or --publish SERVICE:PORT`,
    );
  const workers = parts.filter(
    ({ member, mounts }) => !mounts.writesToClaim && !mounts.writesToFile && needsNoOverlap(context, member),
  );
  if (workers.length > 0)
    report.note(
      `Stops before it starts again: ${workers.map(({ member }) => member.name).join(', ')}, for lack of a port and of a service that depends on it. ` +
        'If two versions may run at once, set "deploy.update_config.order: start-first"',
    );
  for (const { member } of parts.filter(({ member, mounts }) => mounts.writesToFile && !mounts.writesToClaim && !member.isJob))
    if (member.service.deploy?.update_config?.order === undefined)
      report.note(`Stops before it starts again: ${member.name}, because it has written to a mounted file`);
  for (const { label } of kept.filter(({ policy }) => policy !== undefined))
    report.note(`Opened first: ${label}, which is not in the files, to the new services of its networks`);
  for (const { claim } of storage.copies.filter(isFirstCopyOfData))
    report.note(`Copied first: this machine's data, into the claim ${claim}`);

  return {
    objects: objects.map((object) => withField(object, ['metadata', 'namespace'], facts.namespace)),
    problems: report.problems,
    notes: report.notes,
    unsent: [...report.unsent],
    copies: storage.copies,
    archives: new Map(parts.map(({ member, mounts }) => [member.label, mounts.archives])),
    keptPolicies: kept.flatMap(({ policy }) => policy ?? []),
  };
}

/** `--mount` may spell a path as the file does, which may be absolute. */
function withPathSubjects(facts: Facts): Facts {
  const { flags, directory } = facts;
  const subjectOf = (name: string) => (/^\.{0,2}\//.test(name) ? pathSubject(directory, resolve(directory, name)) : name);
  const mounts = Object.fromEntries(Object.entries(flags.mounts).map(([name, choice]) => [subjectOf(name), choice]));
  return { ...facts, flags: { ...flags, mounts, sent: flags.sent.map(subjectOf) } };
}

function unsetVariables({ project, facts }: Context): readonly string[] {
  const entries = Object.values(project.services).flatMap(({ environment = {} }) => Object.entries(environment));
  const passedOn = entries.flatMap(([name, value]) => (value === null ? name : []));
  return [...new Set([...facts.unset, ...passedOn])].sort();
}

function checkVariables({ facts, choices, report }: Context, unset: readonly string[], vanished: readonly string[]): void {
  const ask = (names: readonly string[], problem: string, advice: string) => {
    const text = `these variables ${problem}: ${names.join(', ')}; ${advice}, or pass --allow-unset ${names.join(',')}`;
    if (names.length > 0) report.add({ kind: 'consent', path: [], text });
  };
  const open = unset.filter((name) => !choices.unset.includes(name));
  ask(open, 'are not set', 'set them, as in .env');

  // The consent of an earlier release does not count.
  const lost = [...new Set(vanished)].sort().filter((name) => !open.includes(name) && !facts.flags.unset.includes(name));
  ask(
    lost,
    'or files of variables had a value, and are now missing, empty or at their default',
    'provide them, as with --variables FILE',
  );
}

function memoryOf(
  context: Context,
  storage: Storage,
  consents: Pick<Choices, 'unset' | 'unprotected' | 'ambiguous'>,
): KubernetesObject {
  const { project, facts, choices } = context;
  const ofServices = <T>(record: Readonly<Record<string, T>>) =>
    Object.fromEntries(Object.entries(record).filter(([name]) => Object.hasOwn(project.services, name)));
  const exists = (claim = '') => Object.hasOwn(facts.claims, claim);
  // `empty` and `copy` are consents to one claim, which then exists. A service that was left out needs its claims again.
  const mounts = Object.entries(choices.mounts).filter(([subject, choice]) =>
    ['files', 'keep', 'none'].includes(choice) ? storage.subjects.has(subject) : exists(/^claim:([^/]+)/.exec(choice)?.[1]),
  );
  const former = Object.entries({ ...facts.memory.formerClaims, ...facts.memory.claims }).filter(
    ([place, claim]) => exists(claim) && !Object.hasOwn(project.services, place.replace(/:.*/s, '')),
  );
  const own = storage.uses.filter(({ isExternal }) => !isExternal);
  const memory: Memory = {
    namespace: facts.namespace,
    sites: ofServices(choices.sites),
    published: ofServices(choices.published),
    mounts: Object.fromEntries(mounts),
    // A variable that has been set since then must not vanish again unnoticed.
    unset: consents.unset,
    ...(consents.unprotected.length > 0 && { unprotected: consents.unprotected }),
    ...(consents.ambiguous.length > 0 && { ambiguous: consents.ambiguous }),
    claims: Object.fromEntries(own.map(({ member, path, claim }) => [`${member.name}:${path}`, claim])),
    ...(former.length > 0 && { formerClaims: Object.fromEntries(former) }),
    ...(storage.sent.readableByAll.length > 0 && { readableByAll: storage.sent.readableByAll }),
    architecture: facts.architecture,
  };
  return manifest('v1', 'ConfigMap', { name: memoryName(facts.application) }, { data: { [memoryKey]: JSON.stringify(memory) } });
}
