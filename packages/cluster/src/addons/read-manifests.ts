import { readFileSync } from 'node:fs';
import { isRecord, type KubernetesObject, reviveWhole } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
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
