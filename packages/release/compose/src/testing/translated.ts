import type { KubernetesObject } from '@flotilla/api';
import { applicationAnnotation, textAt, withAnnotation } from '@flotilla/records';
import { type ChoiceFlags, parseChoices } from '../translate/choices.ts';
import type { Facts, HostPath, ImageFacts } from '../translate/facts.ts';
import type { Project } from '../translate/model.ts';
import { memoryKey, type Translation, translate } from '../translate/translate.ts';

export interface Setting extends Partial<Omit<Facts, 'flags' | 'images' | 'localVolumes'>> {
  readonly flags?: ChoiceFlags;
  /** By service. Every other service's image declares nothing. */
  readonly images?: Readonly<Record<string, Partial<ImageFacts> | undefined>>;
  /** A text is a file, and a mapping a directory. */
  readonly paths?: Readonly<Record<string, string | Readonly<Record<string, string>>>>;
  readonly localVolumes?: readonly string[];
  /** The other keys of the project. */
  readonly project?: object;
  /** The release before this one. */
  readonly after?: Translated;
}

export interface Translated extends Translation {
  /** One line for each problem. */
  readonly refusals: string;
  /** Such as `Deployment/web`. */
  readonly names: readonly string[];
  /** Those of the namespace afterwards. */
  readonly claims: readonly string[];
  object(name: string): KubernetesObject | undefined;
}

function hostPath(content: string | Readonly<Record<string, string>> | undefined): HostPath {
  if (content === undefined) return { kind: 'missing', files: [] };
  const entries = Object.entries(typeof content === 'string' ? { '': content } : content);
  const files = entries.map(([path, text]) => ({ path, content: Buffer.from(text), isExecutable: path.endsWith('.sh') }));
  return { kind: typeof content === 'string' ? 'file' : 'directory', files };
}

/** Translates the project `shop` in /home/me/shop. Its services get the defaults that Compose would add. */
export function translated(services: Readonly<Record<string, object>>, setting: Setting = {}): Translated {
  const { flags = {}, images = {}, paths = {}, localVolumes = [], project, after, ...facts } = setting;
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
    hasChangedSince: () => false,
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
    claims: Object.fromEntries(claims.map((name) => [name, { size: '10Gi', createdMs: 0 }])),
    issuesCertificates: true,
    ...facts,
  });
  const names = translation.objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
  return {
    ...translation,
    names,
    claims: [...new Set([...claims, ...names.flatMap((name) => /^PersistentVolumeClaim\/(.*)/.exec(name)?.[1] ?? [])])],
    refusals: translation.problems.map(({ path, text }) => `${path.join('.')}: ${text}`).join('\n'),
    object: (name) => translation.objects[names.indexOf(name)],
  };
}
