import { type ComposeLimits, type ComposePod, composeNames, isComposeHostName, isTmpfsOption, ulimitNames } from './compose.ts';
import { type ComposeFiles, composeFileNames } from './compose-files.ts';

type Check = (value: unknown) => boolean;
type Fields<T> = Readonly<Record<keyof T, readonly [check: Check, expected: string]>>;
type Annotations = Readonly<Record<string, string>> | undefined;
type Annotated = { readonly metadata?: { readonly annotations?: Annotations } | undefined };

const matches =
  (pattern: RegExp): Check =>
  (value) =>
    typeof value === 'string' && pattern.test(value);
const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);
const mapOf =
  (isKey: (key: string) => boolean, check: Check): Check =>
  (value) =>
    isObject(value) && Object.entries(value).every(([key, one]) => isKey(key) && check(one));
const integerFrom =
  (min: number): Check =>
  (value) =>
    Number.isSafeInteger(value) && Number(value) >= min;

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

const podFields: Fields<ComposePod> = {
  user: [matches(/^[^\s:]*(:[^\s:]*)?$/), 'USER or USER:GROUP'],
  groups: [listOf(matches(/^[^\s:]+$/)), 'a list of group names'],
  stopSignal: [matches(/^[\w+-]+$/), 'a signal, such as "SIGQUIT"'],
  fill: [listOf(matches(/^\//)), 'a list of absolute paths'],
  names: [
    listOf((value) => typeof value === 'string' && isComposeHostName(value)),
    'a list of host names, made of letters, digits, "-", "_" and "."',
  ],
  healthyWithinSeconds: [(value) => typeof value === 'number' && value >= 0, 'a number that is not negative'],
};

const limitFields: Fields<ComposeLimits> = {
  pids: [integerFrom(1), 'a positive integer'],
  ulimits: [
    mapOf(
      (name) => ulimitNames.includes(name),
      (pair) => Array.isArray(pair) && pair.length === 2 && pair.every(integerFrom(-1)),
    ),
    'a soft and a hard limit for each name, such as {"nofile":[1024,4096]}',
  ],
  oomScoreAdj: [(value) => integerFrom(-1_000)(value) && Number(value) <= 1_000, 'an integer from -1000 to 1000'],
  tmpfs: [
    mapOf(
      (path) => path.startsWith('/'),
      listOf((option) => typeof option === 'string' && isTmpfsOption(option)),
    ),
    'a list of tmpfs options for each absolute path',
  ],
};

const fileFields: Fields<ComposeFiles> = {
  archives: [mapOf(matches(/^[a-z0-9-]+$/), matches(/^(file|directory)$/)), '"file" or "directory" for the name of each volume'],
  owners: [
    mapOf(
      () => true,
      (pair) => Array.isArray(pair) && pair.length === 2 && pair.every((id) => integerFrom(0)(id) && id < 2 ** 32),
    ),
    'a user ID and a group ID for each path',
  ],
};

/**
 * Reads a pod's Compose annotation.
 * @returns undefined if the pod has none
 * @throws Error if it is malformed, or has a field that this version cannot apply
 */
export function parseComposePod(annotations: Annotations): ComposePod | undefined {
  return parse(annotations, composeNames.podAnnotation, podFields);
}

/** Like `parseComposePod`, for the annotation with its limits. */
export function parseComposeLimits(annotations: Annotations): ComposeLimits | undefined {
  return parse(annotations, composeNames.limitsAnnotation, limitFields);
}

/** A pod's limits. There are none if the annotation is malformed, which the kubelet reports in the container's status. */
export function composeLimitsOf(annotations: Annotations): ComposeLimits {
  try {
    return parseComposeLimits(annotations) ?? {};
  } catch {
    return {};
  }
}

/** Like `parseComposePod`, for the annotation with its mounted files. */
export function parseComposeFiles(annotations: Annotations): ComposeFiles | undefined {
  return parse(annotations, composeFileNames.podAnnotation, fileFields);
}

/** As `composeLimitsOf`, for the mounted files of a pod or a template. */
export function composeFilesOf({ metadata }: Annotated): ComposeFiles {
  try {
    return parseComposeFiles(metadata?.annotations) ?? {};
  } catch {
    return {};
  }
}

export function hasFileArchive(pod: Annotated, volume: string): boolean {
  return Object.hasOwn(composeFilesOf(pod).archives ?? {}, volume);
}

function parse(annotations: Annotations, key: string, fields: Fields<Record<string, unknown>>): object | undefined {
  const text = annotations?.[key];
  if (text === undefined) return undefined;
  const invalid = (why: string) => new Error(`the annotation ${key} is invalid: ${why}`);

  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    throw invalid('it must be a JSON object');
  }
  if (!isObject(parsed)) throw invalid('it must be a JSON object');

  for (const [name, value] of Object.entries(parsed)) {
    const field = Object.entries(fields).find(([known]) => known === name)?.[1];
    if (field === undefined)
      throw invalid(`the field ${JSON.stringify(name.slice(0, 64))} is unknown; remove it, or upgrade the node`);
    const [check, expected] = field;
    if (!check(value)) throw invalid(`"${name}" must be ${expected}`);
  }
  return parsed;
}
