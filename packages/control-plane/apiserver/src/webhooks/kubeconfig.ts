import { dirname, resolve } from 'node:path';
import { createSecureContext } from 'node:tls';
import { errorMessage, type Logger } from '@flotilla/base';
import type { ConfigNode } from '@flotilla/config';
import { type ExecConfig, parseExecConfig, parseProxyUrl } from '@flotilla/http/dial';
import { ConfigError } from '@flotilla/process';
import { readConfigMapping, readConfigText } from '../config-files.js';

/** The server URL and credentials from a kubeconfig. */
export interface RemoteServer {
  readonly url: string;
  /** The options to pass to `tls.connect`. */
  readonly tls: {
    readonly ca?: string;
    readonly allowPartialTrustChain?: boolean;
    readonly cert?: string;
    readonly key?: string;
    readonly servername?: string;
    readonly rejectUnauthorized?: boolean;
  };
  /** The value of the Authorization header. Read it for each request: a `tokenFile` may be rotated. */
  readonly authorization: string | undefined;
  readonly exec?: ExecConfig;
  /** `proxy-url`, which replaces the proxy variables. */
  readonly proxy?: URL;
  /** Reads the kubeconfig and the files that it names again. Returns undefined, with a warning, if they are not usable. */
  reload?(): RemoteServer | undefined;
}

/**
 * Reads the current context of a webhook's kubeconfig file.
 * @throws ConfigError
 */
export function readRemoteServer(path: string, log?: Pick<Logger, 'warn'>): RemoteServer {
  // A kubeconfig may omit its apiVersion and kind.
  const config = readConfigMapping(path);
  const current = config.text('current-context') ?? '';
  const context = findNamedEntry(config, 'contexts', current)?.node('context');
  // As in client-go, a kubeconfig without a current context uses its unnamed cluster and user.
  const cluster = findNamedEntry(config, 'clusters', context?.text('cluster') ?? '')?.node('cluster');
  const user = findNamedEntry(config, 'users', context?.text('user') ?? '')?.node('user');
  if (context === undefined && (current !== '' || cluster === undefined))
    throw new ConfigError(`${path}: invalid configuration: no configuration has been provided`);
  if (cluster === undefined) throw new ConfigError(`${path}: invalid configuration: the current context names no cluster`);
  if (!/^https?:/.test(cluster.requiredText('server')) || !URL.canParse(cluster.requiredText('server')))
    throw new ConfigError(`${path}: server must be an https:// or http:// URL`);

  const folder = dirname(path);
  const members = {
    ca: pemOf(cluster, 'certificate-authority', folder),
    allowPartialTrustChain: true,
    cert: user === undefined ? undefined : pemOf(user, 'client-certificate', folder),
    key: user === undefined ? undefined : pemOf(user, 'client-key', folder),
    servername: cluster.text('tls-server-name'),
    rejectUnauthorized: cluster.flag('insecure-skip-tls-verify') === true ? false : undefined,
  };
  let authorization = user === undefined ? undefined : authorizationOf(user, folder);
  // As in client-go, other credentials take precedence over a plugin.
  const exec = authorization === undefined && members.cert === undefined ? user?.node('exec') : undefined;

  return {
    ...proxyAndPlugin(path, cluster, exec, members.ca),
    url: cluster.requiredText('server'),
    tls: Object.fromEntries(Object.entries(members).filter(([, value]) => value !== undefined)),
    reload() {
      try {
        const next = readRemoteServer(path, log);
        createSecureContext(next.tls); // Throws for a certificate whose key has not been replaced yet.
        return next;
      } catch (err) {
        log?.warn({ err, path }, "failed to reload a webhook's kubeconfig; keeping the previous version");
        return undefined;
      }
    },
    get authorization() {
      try {
        if (user?.text('tokenFile')) authorization = authorizationOf(user, folder) ?? authorization;
      } catch {
        // As in client-go, keep using the last token while `tokenFile` is unreadable.
      }
      return authorization;
    },
  };
}

function proxyAndPlugin(path: string, cluster: ConfigNode, exec: ConfigNode | undefined, ca: string | undefined) {
  const proxyUrl = cluster.text('proxy-url');
  try {
    return {
      ...(proxyUrl && { proxy: parseProxyUrl(proxyUrl, 'proxy-url') }),
      ...(exec && { exec: parseExecConfig(exec.value, { directory: dirname(path), cluster: cluster.value, ca }) }),
    };
  } catch (error) {
    throw new ConfigError(`${path}: ${errorMessage(error)}`);
  }
}

export function findNamedEntry(config: ConfigNode, list: string, name: string): ConfigNode | undefined {
  return config.nodes(list).find((node) => (node.text('name') ?? '') === name);
}

/** Reads PEM from the base64 field `<member>-data`, or else from the file that `<member>` names. */
export function pemOf(node: ConfigNode, member: string, folder: string): string | undefined {
  const data = node.text(`${member}-data`);
  if (data) return Buffer.from(data, 'base64').toString('utf8');
  const path = node.text(member);
  return path ? readConfigText(resolve(folder, path)) : undefined;
}

export function authorizationOf(user: ConfigNode, folder: string): string | undefined {
  const path = user.text('tokenFile');
  const token = path ? readConfigText(resolve(folder, path)).trim() : user.text('token');
  if (token) return `Bearer ${token}`;
  const name = user.text('username');
  if (!name) return undefined;
  return `Basic ${Buffer.from(`${name}:${user.text('password') ?? ''}`).toString('base64')}`;
}
