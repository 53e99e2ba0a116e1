import { dirname } from 'node:path';
import { ConfigError, errorMessage } from '@flotilla/base';
import { ConfigNode } from '@flotilla/config/config-node';
import { type Content, findEntry, readContext, readUser } from '@flotilla/config/kubeconfig';
import { type ExecConfig, parseExecConfig, parseProxyUrl } from '@flotilla/http/dial';
import { readLimitedAsync } from '@flotilla/system';
import { type KubeconfigFile, kubeconfigFileOf } from './kubeconfig-file.ts';

/** A list is sent as one header per value. */
export type RequestHeaders = Record<string, string | string[]>;

/** The API server URLs and the client's credentials. Certificates and keys are PEM, not paths. */
export interface ConnectionConfig {
  /** URLs such as `https://10.0.0.1:6443`. The client fails over between them. */
  readonly servers: readonly string[];
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly token?: string;
  readonly username?: string;
  readonly password?: string;
  /** The name that the servers' certificate must carry, when it differs from the URL's host. */
  readonly serverName?: string;
  readonly insecureSkipTlsVerify?: boolean;
  /** The `Impersonate-*` headers of every request. */
  readonly impersonation?: RequestHeaders;
  /** The plugin that provides the credentials. */
  readonly exec?: ExecConfig;
  /** The proxy for all connections to the servers. */
  readonly proxyUrl?: string;
  /**
   * Without `proxyUrl`, tries the proxy that the environment names before a direct connection. A cluster's own components
   * never set it, because a proxy rarely reaches their servers.
   */
  readonly usesProxyVariables?: boolean;
  /** The context's default namespace. */
  readonly namespace?: string;
  /** The kubeconfig to reload, because certificates and tokens rotate while clients run. */
  readonly source?: KubeconfigSource;
}

interface KubeconfigOptions {
  /** Overrides `current-context`. */
  readonly context?: string;
  /** Keeps the context when the file is reloaded, even if `current-context` has changed. */
  readonly pinsContext?: boolean;
  /** Overrides the servers in the file. */
  readonly servers?: readonly string[];
  /** Omits the user's credentials, for a caller that sets the Authorization header itself. */
  readonly anonymous?: boolean;
  /** Changes the result, for a caller that keeps newer credentials elsewhere. */
  readonly adjust?: (connection: ConnectionConfig) => Promise<ConnectionConfig>;
  /** See `ConnectionConfig`. */
  readonly usesProxyVariables?: boolean;
}

interface KubeconfigSource extends KubeconfigOptions {
  readonly path: string;
}

/** The kubeconfig is missing, unreadable or inconsistent; the message is for the operator. */
export class KubeconfigError extends ConfigError {
  override readonly name = 'KubeconfigError';
}

/**
 * Reads a kubeconfig file. Relative paths in it are relative to the file.
 * @param options also applied when the file is reloaded
 * @throws KubeconfigError
 */
export async function loadKubeconfig(path: string, options: KubeconfigOptions = {}): Promise<ConnectionConfig> {
  let bytes: Buffer;
  try {
    bytes = await readLimitedAsync(path);
  } catch (error) {
    throw new KubeconfigError(`cannot read kubeconfig: ${errorMessage(error)}`);
  }
  let document: unknown;
  try {
    document = await parseYaml(bytes);
  } catch (error) {
    throw new KubeconfigError(`kubeconfig ${path} is not YAML: ${errorMessage(error)}`);
  }
  let config: KubeconfigFile;
  try {
    config = kubeconfigFileOf(document);
  } catch (error) {
    throw new KubeconfigError(`${path} is not a kubeconfig: ${errorMessage(error)}`);
  }

  const { context = config['current-context'], pinsContext, anonymous = false, adjust, ...overrides } = options;
  let found: ConnectionConfig;
  try {
    found = await connectionOf(new ConfigNode(config), dirname(path), context, anonymous);
  } catch (error) {
    throw new KubeconfigError(`kubeconfig ${path}: ${errorMessage(error)}`);
  }
  const connection = { ...found, ...overrides, source: { path, ...options, ...(pinsContext && context && { context }) } };
  return adjust?.(connection) ?? connection;
}

/** Tries JSON first, which avoids loading the YAML parser. */
async function parseYaml(bytes: Buffer): Promise<unknown> {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    // The kubeconfig is not JSON in UTF-8. Fall back to the YAML parser, which reports any error.
    const { parseConfig } = await import('@flotilla/yaml');
    return parseConfig(bytes, { allowsDuplicates: true });
  }
}

/** Whether two configurations are equal, ignoring `source`. */
export function sameConnection(a: ConnectionConfig, b: ConnectionConfig): boolean {
  const serialize = ({ source, ...rest }: ConnectionConfig) => JSON.stringify(rest);
  return serialize(a) === serialize(b);
}

async function connectionOf(
  config: ConfigNode,
  directory: string,
  wanted: string | undefined,
  anonymous: boolean,
): Promise<ConnectionConfig> {
  const contextName = wanted ?? config.text('current-context');
  if (!contextName) throw new ConfigError('it has no current-context; choose one with "kubectl config use-context"');
  const { cluster, userName, node: context } = readContext(config, contextName, directory);
  const sendsCredentials = !anonymous && userName !== '';
  const entry = sendsCredentials ? findEntry(config, 'user', userName) : new ConfigNode({});
  if (entry === undefined) throw config.problem(`users: user "${userName}" does not exist`);
  const user = readUser(entry, directory);
  if (cluster.proxyUrl !== undefined) parseProxyUrl(cluster.proxyUrl, 'proxy-url');

  const ca = await read(cluster.ca);
  return defined({
    servers: cluster.server.split(',').map((one) => one.trim().replace(/\/+$/, '')),
    ca,
    cert: await read(user.cert),
    key: await read(user.key),
    token: (await read(user.token))?.trim(),
    username: user.username,
    password: user.password,
    impersonation: user.impersonation,
    exec: user.exec && parseExecConfig(user.exec, { directory, cluster: cluster.node.value, ca }),
    serverName: cluster.serverName,
    insecureSkipTlsVerify: cluster.skipsVerification || undefined,
    namespace: context?.text('namespace') || undefined,
    proxyUrl: cluster.proxyUrl,
  });
}

async function read(content: Content | undefined): Promise<string | undefined> {
  if (typeof content !== 'object') return content;
  try {
    return (await readLimitedAsync(content.path)).toString();
  } catch (error) {
    throw new ConfigError(`cannot read a file that the kubeconfig refers to: ${errorMessage(error)}`);
  }
}

function defined(fields: { [K in keyof ConnectionConfig]: ConnectionConfig[K] | undefined }): ConnectionConfig {
  const kept = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
  return kept as unknown as ConnectionConfig; // The cast is safe, because only undefined fields were removed.
}
