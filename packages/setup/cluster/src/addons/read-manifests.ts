import { readFileSync } from 'node:fs';
import { isRecord, type KubernetesObject } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';
import { decodeYaml, parseManifestDocuments, type YamlDocument } from '@flotilla/yaml';
import { jsonCommentProblem } from './json-comment.js';

/**
 * Reads every document of a YAML or JSON file; `-` is standard input. Lists are flattened.
 * @throws ConfigError with kubectl's message
 */
export function readManifests(path: string, warn?: (warning: string) => void): KubernetesObject[] {
  let text: string;
  try {
    text = decodeYaml(readFileSync(path === '-' ? 0 : path));
  } catch (error) {
    const isMissing = error instanceof Error && 'code' in error && error.code === 'ENOENT';
    throw new ConfigError(
      isMissing ? `the path "${path}" does not exist` : `error reading ${path === '-' ? 'STDIN' : path}: ${errorMessage(error)}`,
    );
  }
  return parseManifests(text, path === '-' ? 'STDIN' : path, warn);
}

/**
 * @param path the source of the text, for messages
 * @param warn called for input that kubectl would drop or change silently
 */
export function parseManifests(text: string, path: string, warn?: (warning: string) => void): KubernetesObject[] {
  const comment = jsonCommentProblem(text);
  if (comment !== undefined) throw new ConfigError(`error parsing ${path}: ${comment}`);
  let documents: readonly YamlDocument[];
  try {
    documents = parseManifestDocuments(text);
  } catch (error) {
    throw new ConfigError(`error parsing ${path}: error converting YAML to JSON: ${errorMessage(error)}`);
  }
  return documents.flatMap(({ value, duplicates }) => {
    for (const { message, isMerged } of duplicates) if (!isMerged) warn?.(`${path}: ${message}; the last value is used`);
    return flatten(value, path);
  });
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
  // The cast needs no further checks, because the API server validates the remaining fields.
  return [{ ...value, metadata } as unknown as KubernetesObject];
}
