import { access, constants, readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { isRecord } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { ConfigError, parseDuration } from '@flotilla/process';
import { readLimitedAsync } from '@flotilla/system';
import { parseConfig } from '@flotilla/yaml';
import { isStrings, readTokenAttributes, type TokenAttributes } from './token-attributes.js';

export interface ProviderConfig {
  readonly program: string;
  readonly apiVersion: string;
  readonly matchImages: readonly string[];
  readonly defaultCacheMs: number;
  readonly tokenAttributes: TokenAttributes | undefined;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/**
 * Reads Kubernetes' `CredentialProviderConfig` from a file, or from all YAML and JSON files of a
 * directory.
 * @throws ConfigError
 */
export async function readProviderConfigs(path: string, binDir: string): Promise<readonly ProviderConfig[]> {
  try {
    const names = (await stat(path)).isDirectory() ? (await readdir(path)).filter((name) => /\.(json|ya?ml)$/.test(name)) : [''];
    const providers: ProviderConfig[] = [];
    for (const name of names.sort()) {
      const value: unknown = parseConfig(await readLimitedAsync(join(path, name)));
      if (!isRecord(value) || value['kind'] !== 'CredentialProviderConfig' || !Array.isArray(value['providers']))
        throw new Error(`${name || 'the file'} must be a CredentialProviderConfig with a list of providers`);
      providers.push(...value['providers'].map((provider) => readProvider(provider, binDir)));
    }
    for (const { program } of providers) await access(program, constants.X_OK);
    return providers;
  } catch (error) {
    throw new ConfigError(`--image-credential-provider-config: ${path}: ${errorMessage(error)}`);
  }
}

function readProvider(value: unknown, binDir: string): ProviderConfig {
  const {
    name,
    apiVersion,
    matchImages,
    defaultCacheDuration,
    args = [],
    env = [],
    tokenAttributes,
    ...others
  } = isRecord(value) ? value : {};
  if (typeof name !== 'string' || !/^[^./ ][^/ ]*$/.test(name))
    throw new Error('each provider needs the file name of its program as "name"');

  const invalid = (why: string) => new Error(`provider "${name}": ${why}`);
  const [other] = Object.keys(others);
  if (other !== undefined) throw invalid(`field "${other}" is not supported; remove it`);
  if (typeof apiVersion !== 'string' || !/^credentialprovider\.kubelet\.k8s\.io\/v1(alpha1|beta1)?$/.test(apiVersion))
    throw invalid('apiVersion must be credentialprovider.kubelet.k8s.io/v1');
  if (!isStrings(matchImages) || matchImages.length === 0) throw invalid('matchImages must list at least one pattern');
  if (typeof defaultCacheDuration !== 'string') throw invalid('defaultCacheDuration must be a duration, such as "12h"');
  if (!isStrings(args)) throw invalid('args must be a list of strings');
  const variables = Array.isArray(env) ? env.map((one) => [one?.name, one?.value]) : undefined;
  if (!variables?.every(isStrings)) throw invalid('env must be a list of name and value');
  if (tokenAttributes && !apiVersion.endsWith('/v1')) throw invalid('tokenAttributes needs credentialprovider.kubelet.k8s.io/v1');

  return {
    program: resolve(binDir, name),
    apiVersion,
    matchImages,
    args,
    env: Object.fromEntries(variables),
    tokenAttributes: tokenAttributes
      ? readTokenAttributes(tokenAttributes, (why) => invalid(`tokenAttributes: ${why}`))
      : undefined,
    defaultCacheMs: parseDuration(defaultCacheDuration),
  };
}
