import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { errorMessage } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';
import { type Address, parseAddress } from './address.js';
import { type BackendSection, checkServers, parseBackendSection } from './backend-section.js';
import { readBalance } from './balance.js';
import { parseServerOptions, readTime, type ServerOptions, serverDefaults } from './server-options.js';

/** The flags as commander hands them over. */
export interface Options {
  readonly bindAddress: string;
  readonly port: number;
  readonly backends: readonly string[];
  readonly balance: string;
  readonly maxConnections: number;
  readonly healthCheckPath: string;
  readonly healthCheckInterval: number;
  readonly healthCheckTimeout: number;
  readonly healthCheckFall: number;
  readonly healthCheckRise: number;
  readonly healthCheckCa?: string;
  readonly drainTimeout: number;
  readonly statsAddress: string;
  readonly defaultServer?: string;
  readonly backendFile?: string;
  readonly timeoutQueue?: string;
  readonly statsAuth?: string;
  readonly virtualIp?: string;
  readonly virtualIpKeyFile?: string;
  readonly virtualIpInterface?: string;
  readonly virtualRouterId: number;
  readonly priority: number;
  readonly preempt: boolean;
  readonly advertInt: number;
}

export interface Login {
  readonly user: string;
  readonly password: string;
}

export interface Config {
  readonly backend: BackendSection;
  readonly healthCheckCa: string | undefined;
  /** undefined where `--stats-address ""` switched the page off. */
  readonly stats: Address | undefined;
  /** Who may see it; undefined: everybody. */
  readonly statsLogin: Login | undefined;
}

/** As HAProxy does without `timeout queue`: as long as a connect may take. */
const queueTimeoutMsDefault = 5_000;

/**
 * What needs more than commander's own checks.
 * @throws ConfigError naming the flag
 */
export function readConfig(options: Options): Config {
  const backend = readBackend(options);
  if (!options.healthCheckPath.startsWith('/')) throw new ConfigError('--health-check-path: must start with /');
  if (options.virtualIp !== undefined && isIP(options.virtualIp) !== 4)
    throw new ConfigError(`--virtual-ip: "${options.virtualIp}" is not an IPv4 address`);
  if (options.healthCheckInterval <= 0) throw new ConfigError('--health-check-interval: must be more than 0');
  if (options.healthCheckTimeout <= 0) throw new ConfigError('--health-check-timeout: must be more than 0');
  return {
    backend,
    healthCheckCa: options.healthCheckCa === undefined ? undefined : readCa(options.healthCheckCa),
    stats: options.statsAddress === '' ? undefined : parseAddress('--stats-address', options.statsAddress),
    statsLogin: readLogin(options.statsAuth),
  };
}

/** The servers: of `--backend-file` if there is one, which may have changed since. @throws ConfigError */
export function readBackend(options: Options): BackendSection {
  const base: ServerOptions = {
    ...serverDefaults,
    ...{ interMs: options.healthCheckInterval, fall: options.healthCheckFall, rise: options.healthCheckRise },
  };
  const defaults = parseServerOptions('--default-server', wordsOf(options.defaultServer ?? ''), base);
  const balance = readBalance('--balance', options.balance);
  const timeout = options.timeoutQueue;
  const queueTimeoutMs = timeout === undefined ? queueTimeoutMsDefault : readTime('--timeout-queue', 'timeout queue', timeout, 1);
  const { backendFile: file } = options;
  if (file !== undefined) {
    if (options.backends.length > 0) throw new ConfigError('--backends and --backend-file do not go together');
    return parseBackendSection(readText('--backend-file', file), file, { options: defaults, balance, queueTimeoutMs });
  }
  const servers = options.backends.map((text) => {
    const [address = '', ...words] = wordsOf(text);
    return { address: parseAddress('--backends', address), options: parseServerOptions('--backends', words, defaults) };
  });
  return checkServers({ servers, balance, queueTimeoutMs }, '--backends');
}

function wordsOf(text: string): string[] {
  return text.split(/\s+/).filter((word) => word !== '');
}

function readLogin(text: string | undefined): Login | undefined {
  if (text === undefined) return undefined;
  const colon = text.indexOf(':');
  if (colon < 1) throw new ConfigError('--stats-auth: want user:password');
  return { user: text.slice(0, colon), password: text.slice(colon + 1) };
}

function readText(flag: string, path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new ConfigError(`${flag}: ${errorMessage(error)}`);
  }
}

function readCa(path: string): string {
  const pem = readText('--health-check-ca', path);
  if (!pem.includes('-----BEGIN CERTIFICATE-----')) throw new ConfigError(`--health-check-ca: ${path} holds no PEM certificate`);
  return pem;
}

/** @throws ConfigError */
export function readVirtualIpSecret({ virtualIp, virtualIpKeyFile: file }: Options): string | undefined {
  if (file === undefined) return undefined;
  if (virtualIp === undefined) throw new ConfigError('--virtual-ip-key-file requires --virtual-ip');
  try {
    const secret = readFileSync(file, 'latin1').trim();
    if (secret.length < 32) throw new Error(`${file} has fewer than 32 bytes; generate a key with "openssl rand -hex 32"`);
    return secret;
  } catch (error) {
    throw new ConfigError(`--virtual-ip-key-file: ${errorMessage(error)}`);
  }
}
