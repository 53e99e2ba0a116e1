/** What the owner decides beside the Compose file's own keys: by flags, by `x-flotilla`, or by the flags of an earlier release. */

import { isRecord } from '@flotilla/api';
import { ConfigError, shellWords } from '@flotilla/base';
import type { KeyPath, Report } from './report.ts';

const mountChoices = ['empty', 'copy', 'files', 'keep', 'none'] as const;
/** `claim:NAME` is a claim that exists, and `claim:NAME/PATH` a directory in it. */
export type MountChoice = (typeof mountChoices)[number] | `claim:${string}`;

export interface Choices {
  /** By service, each as `[PORT=]HOST[/PATH]`. */
  readonly sites: Readonly<Record<string, readonly string[]>>;
  /** The container ports to publish, by service. */
  readonly published: Readonly<Record<string, readonly string[]>>;
  /** By the name of a volume, the path of a directory, or `SERVICE:PATH`. */
  readonly mounts: Readonly<Record<string, MountChoice>>;
  /** The mounts whose local edits this one release sends, whatever the cluster has. */
  readonly sent: readonly string[];
  /** The variables that may be unset. */
  readonly unset: readonly string[];
  /** The services that may be sites without an earlier protection, and as `SERVICE:PORT` the published ports that may bypass one. */
  readonly unprotected: readonly string[];
  /** The names that several other projects may have. */
  readonly ambiguous: readonly string[];
  /** The namespaces whose projects to join in a network. An empty one leaves the network. The links themselves remember these. */
  readonly joins: readonly { readonly network: string; readonly namespace: string }[];
}

export type ChoiceFlags = {
  readonly site?: readonly string[];
  readonly publish?: readonly string[];
  readonly mount?: readonly string[];
  readonly allowUnset?: readonly string[];
  readonly allowUnprotected?: readonly string[];
  readonly allowAmbiguous?: readonly string[];
  readonly join?: readonly string[];
};

/** @throws ConfigError */
export function parseChoices(flags: ChoiceFlags): Choices {
  const { site = [], publish = [], mount = [], allowUnset = [], allowUnprotected = [] } = flags;
  const sites = new Map<string, string[]>();
  for (const text of site) {
    const [, service, port, host] = /^([^:=]+)(?::(\d+))?=(.*)$/.exec(text) ?? [];
    if (service === undefined) throw new ConfigError(`--site ${text}: want SERVICE[:PORT]=HOST, as in web=shop.example.com`);
    const list = sites.getOrInsert(service, []);
    if (host) list.push(port === undefined ? host : `${port}=${host}`);
  }

  const published = new Map<string, string[]>();
  for (const text of publish) {
    const [, service, port] = /^([^:]+):(\d*)$/.exec(text) ?? [];
    if (service === undefined)
      throw new ConfigError(`--publish ${text}: want SERVICE:PORT with the container's port, as in git:22`);
    const list = published.getOrInsert(service, []);
    if (port) list.push(port);
  }

  const mounts = mount.map((text) => {
    const [, subject, word = ''] = /^(.+)=(.*)$/.exec(text) ?? [];
    const [, claim] = /^claim:([a-z0-9][a-z0-9.-]*(?:\/(?!\.\.(?:\/|$))[^/]+)*)$/.exec(word) ?? [];
    const choice =
      claim === undefined ? ([...mountChoices, 'send'] as const).find((each) => each === word) : (`claim:${claim}` as const);
    if (subject === undefined || choice === undefined)
      throw new ConfigError(
        `--mount ${text}: want NAME=CHOICE, where CHOICE is one of ${mountChoices.join(', ')}, send, claim:CLAIM`,
      );
    return [subject.replace(/(?<=.)\/+$/, ''), choice] as const;
  });

  const joins = (flags.join ?? []).map((text) => {
    const [, network, namespace = ''] = /^([^=]+)=([a-z0-9-]*)$/.exec(text) ?? [];
    if (network === undefined) throw new ConfigError(`--join ${text}: want NETWORK=NAMESPACE, as in shared=database`);
    return { network, namespace };
  });

  return {
    sites: Object.fromEntries(sites),
    published: Object.fromEntries(published),
    mounts: Object.fromEntries(mounts.flatMap(([subject, choice]) => (choice === 'send' ? [] : [[subject, choice]]))),
    sent: mounts.flatMap(([subject, choice]) => (choice === 'send' ? subject : [])),
    unset: allowUnset.flatMap((names) => names.split(',')),
    unprotected: allowUnprotected.flatMap((names) => names.split(',')),
    ambiguous: (flags.allowAmbiguous ?? []).flatMap((names) => names.split(',')),
    joins,
  };
}

export function flagFor(subject: string, choice: MountChoice | 'send'): string {
  return `--mount ${shellWords(`${subject}=${choice}`)}`;
}

/** A flag that is left out keeps its earlier value. */
export function withRemembered(flags: Choices, memory: Partial<Choices>, isCopy: boolean): Choices {
  // The copy of a namespace must not publish the original's hostnames and ports.
  const { sites, published } = isCopy ? flags : memory;
  const remembered = Object.entries(memory.mounts ?? {}).filter(
    ([subject, choice]) => choice !== 'keep' || !flags.sent.includes(subject),
  );
  return {
    sites: { ...sites, ...flags.sites },
    published: { ...published, ...flags.published },
    mounts: { ...Object.fromEntries(remembered), ...flags.mounts },
    sent: flags.sent,
    unset: [...(memory.unset ?? []), ...flags.unset],
    unprotected: [...(memory.unprotected ?? []), ...flags.unprotected],
    ambiguous: [...(memory.ambiguous ?? []), ...flags.ambiguous],
    joins: flags.joins,
  };
}

/**
 * Reads an `x-flotilla` key, which Compose does not check.
 * @param others the fields that are read elsewhere
 * @returns each field as a list of texts
 */
export function readExtension<Field extends string>(
  value: unknown,
  fields: readonly Field[],
  owner: KeyPath,
  report: Report,
  others: readonly string[] = [],
): Partial<Record<Field, readonly string[]>> {
  const path = [...owner, 'x-flotilla'];
  const known = fields.length === 0 ? 'it belongs into a service or a volume' : `it takes ${[...fields, ...others].join(', ')}`;
  if (value === undefined) return {};
  if (!isRecord(value)) return report.refuse(path, `must be a mapping; ${known}`) ?? {};

  const result: Partial<Record<Field, readonly string[]>> = {};
  for (const [key, content] of Object.entries(value).filter(([name]) => !others.includes(name))) {
    const field = fields.find((each) => each === key);
    const items = [content ?? []].flat();
    if (field === undefined) report.refuse([...path, key], `is no key of x-flotilla; ${known}`);
    else if (items.some((item) => typeof item === 'object')) report.refuse([...path, key], 'must be a value or a list of values');
    else result[field] = items.map(String).filter((item) => item !== '');
  }
  return result;
}
