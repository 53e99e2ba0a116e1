import { isRecord } from '@flotilla/api';
import { ConfigError } from '@flotilla/process';
import { FileTooLargeError, readLimited } from '@flotilla/system';
import { parseConfig } from '@flotilla/yaml';

/** The `resources` of an EncryptionConfiguration. */
export type EncryptionRules = readonly { readonly resources: readonly string[]; readonly providers: readonly Provider[] }[];

type Provider = Readonly<
  Record<string, { readonly name?: unknown; readonly keys?: readonly { name?: unknown; secret?: unknown }[] } | null>
>;

export interface Key {
  /** What a stored value says of its key: `PROVIDER:NAME`, or `identity` if it is not encrypted. */
  readonly label: string;
  readonly secret?: string;
}

const identity: Provider = { identity: {} };

/** @throws ConfigError, which never quotes the file */
export function readEncryptionRules(path: string, content?: string): EncryptionRules {
  let document: unknown;
  try {
    document = parseConfig(content ?? readLimited(path));
  } catch (error) {
    if (error instanceof FileTooLargeError) throw error;
    const reason = error instanceof Error && 'code' in error ? error.code : 'it is not valid YAML';
    throw new ConfigError(`cannot read ${path} (${reason}); put an EncryptionConfiguration at that path on every control plane`);
  }

  const isListOf = (list: unknown, isItem: (item: unknown) => boolean) =>
    Array.isArray(list) && list.length > 0 && list.every(isItem);
  const hasKeys = (fields: unknown) => !isRecord(fields) || fields['keys'] === undefined || isListOf(fields['keys'], isRecord);
  const isProvider = (provider: unknown) => isRecord(provider) && Object.values(provider).every(hasKeys);
  const isRule = (rule: unknown) =>
    isRecord(rule) && isListOf(rule['resources'], (name) => typeof name === 'string') && isListOf(rule['providers'], isProvider);
  if (!isRecord(document) || !isListOf(document['resources'], isRule))
    throw new ConfigError(
      `${path} is not an EncryptionConfiguration; each item of "resources" needs "resources" and "providers"`,
    );
  return document['resources'] as EncryptionRules; // Its shape was checked above.
}

function covers(pattern: string, resource: string): boolean {
  const group = resource.split('.').slice(1).join('.');
  return pattern === resource || pattern === '*.*' || pattern === `*.${group}`;
}

/** The first pattern that covers a resource decides, and all rules that list that pattern apply. */
function rulesFor(rules: EncryptionRules, resource: string): EncryptionRules {
  const first = rules.flatMap(({ resources }) => resources).find((pattern) => covers(pattern, resource));
  return rules.filter(({ resources }) => first !== undefined && resources.includes(first));
}

function keysOf(provider: Provider): readonly Key[] {
  return Object.entries(provider).flatMap(([type, fields]): readonly Key[] => {
    if (type === 'identity') return [{ label: type }];
    if (type === 'kms') return [{ label: `kms:${fields?.name}` }];
    return (fields?.keys ?? []).map(({ name, secret }) => ({
      label: `${type}:${name}`,
      secret: Buffer.from(String(secret), 'base64').toString('base64'),
    }));
  });
}

/** The keys that read a resource. The first one also writes it. */
export function keysFor(rules: EncryptionRules, resource: string): readonly Key[] {
  const providers = rulesFor(rules, resource).flatMap((rule) => rule.providers);
  return (providers.length > 0 ? providers : [identity]).flatMap(keysOf);
}

/** Every resource or wildcard that one of the files names, the most specific first. */
function patternsOf(...files: readonly EncryptionRules[]): readonly string[] {
  const wildcards = (pattern: string) => pattern.split('*').length;
  return [...new Set(files.flat().flatMap(({ resources }) => resources))].sort((a, b) => wildcards(a) - wildcards(b));
}

/** The keys of `from` that `to` lacks for the same resource. A key of the same name with another secret is another key. */
export function droppedKeys(
  from: EncryptionRules,
  to: EncryptionRules,
): readonly { readonly resource: string; readonly label: string; readonly isWriting: boolean }[] {
  return patternsOf(from, to).flatMap((resource) => {
    const kept = keysFor(to, resource);
    return keysFor(from, resource).flatMap(({ label, secret }, index) =>
      kept.some((key) => key.label === label && key.secret === secret) ? [] : { resource, label, isWriting: index === 0 },
    );
  });
}

/** The text of a file that writes as `current` does, and also reads what `next` writes. */
export function withKeysForReading(current: EncryptionRules, next: EncryptionRules): string {
  const patterns = patternsOf(current, next);
  const spelledOut = (rules: EncryptionRules): EncryptionRules => [
    ...rules.map((rule) => ({ ...rule, resources: patterns.filter((pattern) => rulesFor(rules, pattern).includes(rule)) })),
    { resources: patterns.filter((pattern) => rulesFor(rules, pattern).length === 0), providers: [identity] },
  ];

  // A file may name each KMS plugin only once.
  const plugins = current.flatMap(({ providers }) => providers).flatMap(({ kms }) => kms?.name ?? []);
  const added = spelledOut(next).map((rule) => ({
    ...rule,
    providers: rule.providers.filter(({ kms }) => !plugins.some((name) => name === kms?.name)),
  }));

  const resources = [...spelledOut(current), ...added].filter((rule) => rule.resources.length > 0 && rule.providers.length > 0);
  return JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources }, null, 2);
}
