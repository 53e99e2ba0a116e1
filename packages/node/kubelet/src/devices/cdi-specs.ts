import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isRecord } from '@flotilla/api';
import { errorMessage, ignoreCodes } from '@flotilla/base';
import type { CdiEdits } from '@flotilla/runtimes';
import { readLimitedAsync } from '@flotilla/system';
import { parseConfig } from '@flotilla/yaml';

interface CdiSpec {
  readonly file: string;
  readonly kind: string;
  readonly containerEdits?: CdiEdits;
  readonly devices: readonly { readonly name: string; readonly containerEdits: CdiEdits }[];
}

/**
 * Looks up devices in the node's Container Device Interface specs. An invalid file affects only its own devices.
 * @param directories in order of precedence
 * @returns the edits of each device, preceded once by those of its spec
 */
export async function readCdiEdits(names: readonly string[], directories: readonly string[]): Promise<CdiEdits[]> {
  const problems: string[] = [];
  const levels = await Promise.all(directories.map((directory) => readSpecs(directory, problems)));
  const edits = names.flatMap((name) => {
    const matches = (spec: CdiSpec) =>
      spec.devices.filter((device) => `${spec.kind}=${device.name}` === name).map((device) => ({ spec, device }));
    const [found, other] = levels.map((specs) => specs.flatMap(matches)).find(({ length }) => length > 0) ?? [];
    if (found === undefined)
      throw new Error([`no valid spec in ${directories.join(', ')} defines the CDI device ${name}`, ...problems].join('; '));
    if (other !== undefined)
      throw new Error(`both ${found.spec.file} and ${other.spec.file} define the CDI device ${name}; remove one definition`);
    return [found.spec.containerEdits ?? [], found.device.containerEdits].flat();
  });
  return [...new Set(edits)];
}

async function readSpecs(directory: string, problems: string[]): Promise<CdiSpec[]> {
  const specs: CdiSpec[] = [];
  for (const name of (await readdir(directory).catch(ignoreCodes('ENOENT', 'EACCES'))) ?? []) {
    if (!/\.(json|yaml)$/.test(name)) continue;
    const file = join(directory, name);
    try {
      // The cast is safe, because the value has the shape of a spec.
      specs.push({ ...(specShape(parseConfig(await readLimitedAsync(file)), 'spec') as CdiSpec), file });
    } catch (error) {
      problems.push(`${file}: ${errorMessage(error)}`);
    }
  }
  return specs;
}

/** Validates a value, and returns it without null fields. */
type Shape = (value: unknown, path: string) => unknown;

function fail(path: string, problem: string): never {
  throw new Error(`${path} ${problem}`);
}

function string(pattern = /^/): Shape {
  return (value, path) => {
    if (typeof value === 'object') fail(path, 'must be a string');
    return pattern.test(String(value)) ? String(value) : fail(path, `must match ${pattern}`);
  };
}

function list(item: Shape): Shape {
  return (value, path) =>
    Array.isArray(value) ? value.map((one, index) => item(one, `${path}[${index}]`)) : fail(path, 'must be a list');
}

function object(required: Readonly<Record<string, Shape>>, optional: Readonly<Record<string, Shape>>): Shape {
  const shapes = new Map(Object.entries({ ...required, ...optional }));
  return (value, path) => {
    if (!isRecord(value)) fail(path, 'must be an object');
    for (const key of Object.keys(required)) if ((value[key] ?? '') === '') fail(`${path}.${key}`, 'is required');
    const check = (key: string) => shapes.get(key)?.(value[key], `${path}.${key}`) ?? fail(`${path}.${key}`, 'is not supported');
    return Object.fromEntries(Object.keys(value).flatMap((key) => (value[key] === null ? [] : [[key, check(key)]])));
  };
}

const natural: Shape = (value, path) =>
  Number.isInteger(value) && Number(value) >= 0 ? value : fail(path, 'must be a non-negative integer');
const annotations: Shape = (value) => value;
const env = list(string(/^[^=]+=/));
const deviceNode = object(
  { path: string() },
  {
    hostPath: string(),
    type: string(/^[bc]?$/),
    permissions: string(/^([rwm]*|none)$/),
    major: natural,
    minor: natural,
    fileMode: natural,
    uid: natural,
    gid: natural,
  },
);
const hookName = string(/^(prestart|createRuntime|createContainer|startContainer|poststart|poststop)$/);
const containerEdits = object(
  {},
  {
    env,
    deviceNodes: list(deviceNode),
    mounts: list(object({ hostPath: string(), containerPath: string() }, { type: string(), options: list(string()) })),
    hooks: list(object({ hookName, path: string() }, { args: list(string()), env, timeout: natural })),
    additionalGids: list(natural),
  },
);
const specShape = object(
  { cdiVersion: string(/^v?[01]\./), kind: string(), devices: list(object({ name: string(), containerEdits }, { annotations })) },
  { containerEdits, annotations },
);
