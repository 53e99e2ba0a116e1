import { readFileSync } from 'node:fs';
import {
  apiVersionOf,
  type Definition,
  definitions,
  hasReason,
  isRecord,
  type KubernetesObject,
  type ResourceNames,
  reviveWhole,
} from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { ConfigError } from '@flotilla/process';
import { parseAllDocuments } from 'yaml';
import { jsonCommentProblem } from './json-comment.js';

/**
 * Reads every document of a YAML or JSON file; `-` is standard input. Lists are taken apart.
 * @throws ConfigError in kubectl's words
 */
export function readManifests(path: string): KubernetesObject[] {
  let text: string;
  try {
    text = readFileSync(path === '-' ? 0 : path, 'utf8');
  } catch (error) {
    const isMissing = error instanceof Error && 'code' in error && error.code === 'ENOENT';
    throw new ConfigError(isMissing ? `the path "${path}" does not exist` : `error reading ${path}: ${errorMessage(error)}`);
  }
  return parseManifests(text, path === '-' ? 'STDIN' : path);
}

/** @param path where the text is from */
export function parseManifests(text: string, path: string): KubernetesObject[] {
  const comment = /^\s*\{/.test(text) && !isJson(text) ? jsonCommentProblem(text) : undefined;
  if (comment !== undefined) throw new ConfigError(`error parsing ${path}: ${comment}`);
  return parseAllDocuments(text, { intAsBigInt: true }).flatMap((document) => {
    const problem = document.errors[0];
    if (problem !== undefined) throw new ConfigError(`error parsing ${path}: error converting YAML to JSON: ${problem.message}`);
    const value: unknown = document.toJS({ maxAliasCount: 100, reviver: reviveWhole });
    return value === null ? [] : flatten(value, path);
  });
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function flatten(value: unknown, path: string): KubernetesObject[] {
  const invalid = (what: string) => new ConfigError(`error validating "${path}": error validating data: ${what}`);
  if (!isRecord(value)) throw invalid('invalid object to validate');
  const missing = ['apiVersion', 'kind'].filter((name) => typeof value[name] !== 'string' || value[name] === '');
  if (missing.length > 0) {
    const problems = missing.map((name) => `${name} not set`);
    throw invalid(problems.length === 1 ? `${problems[0]}` : `[${problems.join(', ')}]`);
  }
  if (value['kind'] === 'List')
    return (Array.isArray(value['items']) ? value['items'] : []).flatMap((item) => flatten(item, path));
  const metadata = isRecord(value['metadata']) ? value['metadata'] : {};
  return [{ ...value, metadata } as unknown as KubernetesObject]; // the server judges the rest
}

/** What has no name cannot be found again. @throws ConfigError in the words of `kubectl apply` */
export function checkAppliedName(object: KubernetesObject, type: ResourceNames, defaultNamespace: string, path: string): void {
  const { name = '', generateName = '', namespace = defaultNamespace } = object.metadata;
  if (name !== '') return;
  if (generateName !== '') throw new ConfigError(`from ${generateName}: cannot use generate name with apply`);
  const { group, version, plural, kind, namespaced } = type;
  const place = `Resource: "${group}/${version}, Resource=${plural}", GroupVersionKind: "${group}/${version}, Kind=${kind}"`;
  throw new ConfigError(
    `error when retrieving current configuration of:\n${place}\nName: "", Namespace: "${namespaced ? namespace : ''}"\n` +
      `from server for: "${path}": resource name may not be empty`,
  );
}

/** @throws ConfigError when this build knows no such kind */
export function typeOf(object: KubernetesObject): Definition {
  const type = definitions.find(
    (definition) => definition.kind === object.kind && apiVersionOf(definition) === object.apiVersion,
  );
  if (type === undefined) throw new ConfigError(`no matches for kind "${object.kind}" in version "${object.apiVersion}"`);
  return type;
}

/**
 * Creates an object of a built-in kind, or merges it into the existing one. Fields that it omits stay.
 */
export async function applyObject(client: ApiClient, object: KubernetesObject): Promise<'created' | 'configured'> {
  const resource = client.resource(typeOf(object));
  const { name = '', namespace = client.defaultNamespace } = object.metadata;
  const existing = await resource.get(name, { namespace }).catch((error: unknown) => {
    if (hasReason(error, 'NotFound')) return undefined;
    throw error;
  });
  if (existing === undefined) {
    await resource.create(object);
    return 'created';
  }
  await resource.patch(name, object, { type: 'strategic', namespace });
  return 'configured';
}
