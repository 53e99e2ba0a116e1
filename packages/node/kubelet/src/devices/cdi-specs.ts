import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ConfigError, errorMessage, ignoreCodes } from '@flotilla/base';
import { type ConfigNode, parseConfigFile } from '@flotilla/config';
import type { CdiEdits } from '@flotilla/runtimes';
import { readLimitedAsync } from '@flotilla/system';

interface CdiSpec {
  readonly file: string;
  readonly kind: string;
  readonly containerEdits: CdiEdits | undefined;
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
      specs.push(readSpec(parseConfigFile(await readLimitedAsync(file), file, { isTextField }), file));
    } catch (error) {
      problems.push(error instanceof ConfigError ? error.message : `${file}: ${errorMessage(error)}`);
    }
  }
  return specs;
}

const numbers = ['major', 'minor', 'fileMode', 'uid', 'gid'];

/** A device's name or an argument may look like a number. */
const isTextField = (path: readonly string[]) => ![...numbers, 'timeout', 'additionalGids'].includes(path.at(-1) ?? '');

function readSpec(spec: ConfigNode, file: string): CdiSpec {
  checkTexts(spec, 'cdiVersion', [spec.requiredText('cdiVersion')], /^v?[01]\./);
  const devices = (spec.has('devices') ? spec.nodes('devices') : spec.missing('devices')).map((device) => {
    device.raw('annotations');
    const containerEdits = readEdits(device.node('containerEdits') ?? device.missing('containerEdits'));
    return { name: device.requiredText('name'), containerEdits };
  });
  const shared = spec.node('containerEdits');
  const read = { file, kind: spec.requiredText('kind'), devices, containerEdits: shared && readEdits(shared) };
  spec.raw('annotations');
  spec.end({ allowsNull: true });
  return read;
}

function readEdits(edits: ConfigNode): CdiEdits {
  const hooks = edits.nodes('hooks');
  for (const owner of [edits, ...hooks]) checkTexts(owner, 'env', owner.texts('env'), /^[^=]+=/);
  for (const hook of hooks) {
    hook.oneOf('hookName', ['prestart', 'createRuntime', 'createContainer', 'startContainer', 'poststart', 'poststop']);
    hook.requiredText('path');
    hook.texts('args');
    hook.integer('timeout', 0);
  }
  for (const node of edits.nodes('deviceNodes')) {
    node.requiredText('path');
    node.text('hostPath');
    checkTexts(node, 'type', [node.text('type') ?? ''], /^[bc]?$/);
    checkTexts(node, 'permissions', [node.text('permissions') ?? ''], /^([rwm]*|none)$/);
    for (const name of numbers) node.integer(name, 0);
  }
  for (const mount of edits.nodes('mounts')) {
    mount.requiredText('hostPath');
    mount.requiredText('containerPath');
    mount.text('type');
    mount.texts('options');
  }
  if (!edits.list('additionalGids').every((gid) => Number.isInteger(gid) && Number(gid) >= 0))
    throw edits.problem('additionalGids: want integers of at least 0');
  return JSON.parse(JSON.stringify(edits.value, (_name, value: unknown) => value ?? undefined));
}

function checkTexts(node: ConfigNode, name: string, texts: readonly string[], pattern: RegExp): void {
  if (!texts.every((text) => pattern.test(text))) throw node.problem(`${name}: must match ${pattern}`);
}
