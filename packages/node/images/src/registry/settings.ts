import { ConfigError, errorMessage } from '@flotilla/base';
import { readLimitedAsync } from '@flotilla/system';
import { parseConfig } from '@flotilla/yaml';
import type { Credentials } from '../credentials/credentials.js';

/** How one registry is reached. */
export interface RegistryHostSettings {
  /** Mirror URLs such as `http://localhost:5000`, tried in order before the registry itself. */
  readonly mirrors?: readonly string[];
  /** Allows plain HTTP and unverified TLS. Loopback registries are always insecure. */
  readonly insecure?: boolean;
  /** A file of CA certificates to trust in addition to the system's. */
  readonly ca?: string;
}

export interface RegistrySettings {
  /** Keyed by registry host: `docker.io`, `registry.example.com:5000`. */
  readonly hosts?: Readonly<Record<string, RegistryHostSettings>>;
  /**
   * The `unix:///path/to.sock` URL of an HTTP CONNECT proxy (see `serveConnect`). All connections are
   * tunneled through it, including those to `HTTP_PROXY` and `HTTPS_PROXY`.
   */
  readonly proxy?: string;
  /** Looks up the credentials for an image at a mirror or at a redirect's target: `mirror.example.com/library/nginx`. */
  readonly mirrorCredentials?: (image: string) => Promise<readonly Credentials[]>;
}

/**
 * Reads a file of `RegistryHostSettings` by host, in YAML or JSON: `{"docker.io": {"mirrors": ["http://localhost:5000"]}}`.
 * @throws ConfigError naming the file and what is wrong in it
 */
export async function readRegistryHosts(path: string): Promise<Readonly<Record<string, RegistryHostSettings>>> {
  let value: unknown;
  try {
    value = parseConfig(await readLimitedAsync(path));
  } catch (error) {
    throw new ConfigError(`registries: ${path}: ${errorMessage(error)}`);
  }
  const problem = findProblem(value);
  if (problem !== undefined) throw new ConfigError(`registries: ${path}: ${problem}`);
  // The cast is safe, because the settings were validated above.
  return (value ?? {}) as Readonly<Record<string, RegistryHostSettings>>;
}

function findProblem(value: unknown): string | undefined {
  if (value === null || value === undefined) return undefined;
  if (!isRecord(value)) return 'must have one entry for each registry';
  for (const [host, settings] of Object.entries(value)) {
    if (!isRecord(settings)) return `"${host}" must be a mapping with the fields mirrors, insecure or ca`;
    for (const [name, member] of Object.entries(settings)) {
      const isGood =
        (name === 'mirrors' &&
          Array.isArray(member) &&
          member.every((url) => typeof url === 'string' && /^https?:\/\/[^/]/.test(url))) ||
        (name === 'insecure' && typeof member === 'boolean') ||
        (name === 'ca' && typeof member === 'string');
      if (!isGood) return `"${host}": "${name}" ${expectations[name] ?? 'is an unknown field; use mirrors, insecure or ca'}`;
    }
  }
  return undefined;
}

const expectations: Readonly<Record<string, string>> = {
  mirrors: 'must be a list of URLs that begin with http:// or https://',
  insecure: 'must be true or false',
  ca: 'must be the path of a file',
};

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
