import { randomUUID } from 'node:crypto';
import { isFileClaim, type KubernetesObject } from '@flotilla/api';
import { applicationAnnotation, textAt, withAnnotation } from '@flotilla/records';
import { type ChoiceFlags, parseChoices } from '../translate/choices.ts';
import type { Facts, HostEntry, HostPath, ImageFacts } from '../translate/facts.ts';
import { madeEntry } from '../translate/host-entries.ts';
import type { Project } from '../translate/model.ts';
import { memoryKey, type Translation, translate } from '../translate/translate.ts';

export interface Setting extends Partial<Omit<Facts, 'flags' | 'images' | 'localVolumes'>> {
  readonly flags?: ChoiceFlags;
  /** By service. Every other service's image declares nothing. */
  readonly images?: Readonly<Record<string, Partial<ImageFacts> | undefined>>;
  /** A text is a file, and a mapping a directory. Its key `''` describes the path itself, and `text` makes an entry a file. */
  readonly paths?: Readonly<Record<string, string | Readonly<Record<string, Content>>>>;
  readonly localVolumes?: readonly string[];
  /** The other keys of the project. */
  readonly project?: object;
  /** The release before this one. */
  readonly after?: Translated;
  /** The versions that services have written, by claim. */
  readonly written?: Readonly<Record<string, readonly string[]>>;
}

export interface Translated extends Translation {
  /** One line for each problem. */
  readonly refusals: string;
  /** Such as `Deployment/web`. */
  readonly names: readonly string[];
  /** Those of the namespace afterwards. */
  readonly claims: readonly string[];
  /** Those of them that are for mounted files. */
  readonly fileClaims: readonly string[];
  object(name: string): KubernetesObject | undefined;
}

type Content = string | (Partial<HostEntry> & { readonly text?: string });

/** The files belong to the user who releases, and are older than every claim. */
function hostPath(content: string | Readonly<Record<string, Content>> | undefined): HostPath {
  const given = new Map(Object.entries(typeof content === 'string' ? { '': content } : (content ?? {})));
  const parents = [...given.keys()].flatMap((path) => [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index)));
  const textOf = (path: string) => {
    const own = given.get(path);
    return typeof own === 'string' ? own : own?.text;
  };
  const paths = content === undefined ? [] : [...new Set(['', ...parents, ...given.keys()])].sort();
  const entries = paths.map((path) => {
    const [own, text] = [given.get(path), textOf(path)];
    const made = text === undefined ? madeEntry(path, 'directory', 0o755) : madeEntry(path, 'file', 0o644);
    return { ...made, uid: userId, gid: userId, size: Buffer.byteLength(text ?? ''), ...(typeof own === 'object' && own) };
  });
  const [{ type = 'missing' } = {}] = entries;
  return {
    kind: type === 'link' ? 'file' : type,
    entries,
    read: ({ path }) => [Buffer.from(textOf(path) ?? '')],
    hashOf: ({ path }) => `hash of ${textOf(path)}`,
  };
}

const userId = 1_000;

/** Translates the project `shop` in /home/me/shop. Its services get the defaults that Compose would add. */
export function translated(services: Readonly<Record<string, object>>, setting: Setting = {}): Translated {
  const { flags = {}, images = {}, paths = {}, localVolumes = [], project, after, written, ...facts } = setting;
  const complete = Object.entries(services).map(([name, service]) => [
    name,
    { image: 'app', networks: { default: null }, ...service },
  ]);
  const model: Project = { name: 'shop', services: Object.fromEntries(complete), ...project };
  const known = Object.keys(services).filter((name) => !Object.hasOwn(images, name) || images[name] !== undefined);
  const claims = after?.claims ?? [];

  const translation = translate(model, {
    application: 'shop',
    namespace: 'shop',
    flags: parseChoices(flags),
    memory: JSON.parse(textAt(after?.object('ConfigMap/shop-compose'), 'data', memoryKey) ?? '{}'),
    live: after?.objects.map((object) => withAnnotation(object, applicationAnnotation, 'shop/shop')) ?? [],
    keepsLeftovers: false,
    peers: [],
    uses: {},
    userId,
    nowMs: Date.now(),
    newVersion: () => randomUUID().replaceAll('-', ''),
    directory: '/home/me/shop',
    text: JSON.stringify(services),
    unset: [],
    variables: {},
    readHostPath: (path) => hostPath(paths[path]),
    localVolumes: new Map(localVolumes.map((name) => [name, name])),
    images: Object.fromEntries(
      known.map((name) => [name, { reference: 'app', volumes: [], ports: [], cmd: [], ...images[name] }]),
    ),
    architecture: undefined,
    claims: Object.fromEntries(
      claims.map((name) => [
        name,
        { size: '10Gi', filledMs: 1, ...(after?.fileClaims.includes(name) && { size: '1Gi', written: written?.[name] ?? [] }) },
      ]),
    ),
    issuesCertificates: true,
    gatewayPorts: [],
    ...facts,
  });
  const names = translation.objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
  return {
    ...translation,
    names,
    claims: [...new Set([...claims, ...names.flatMap((name) => /^PersistentVolumeClaim\/(.*)/.exec(name)?.[1] ?? [])])],
    fileClaims: [
      ...(after?.fileClaims ?? []),
      ...translation.objects.filter(isFileClaim).flatMap(({ metadata }) => metadata.name ?? []),
    ],
    refusals: translation.problems.map(({ path, text }) => `${path.join('.')}: ${text}`).join('\n'),
    object: (name) => translation.objects[names.indexOf(name)],
  };
}
