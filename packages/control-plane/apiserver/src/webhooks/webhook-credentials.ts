import { dirname } from 'node:path';
import { createSecureContext } from 'node:tls';
import { type Clock, errorMessage, type Logger } from '@flotilla/base';
import type { ConfigNode } from '@flotilla/config';
import { readConfigMapping } from '../config-files.js';
import { webhookKubeconfigAgeMsMax } from '../limits.js';
import { authorizationOf, findNamedEntry, pemOf } from './kubeconfig.js';

export interface Credential {
  readonly keyPair: { readonly cert: string; readonly key: string } | undefined;
  /** The value of the Authorization header. */
  readonly authorization: string | undefined;
}

/** The credentials for admission webhooks: a kubeconfig whose users are named after hosts. Follows edits of its files. */
export class WebhookCredentials {
  readonly #path: string;
  #byHost: ReadonlyMap<string, Credential>;
  #readAtMs = Number.NEGATIVE_INFINITY;

  /** @throws ConfigError */
  constructor(path: string) {
    this.#path = path;
    this.#byHost = readUsers(path);
  }

  /** Returns the most specific user: `a.b:443`, `*.b:443`, the same without the default port, then `*`. */
  find({ hostname, port }: URL, { clock, log }: { readonly clock: Clock; readonly log: Logger }): Credential | undefined {
    if (clock.monotonicMs() - this.#readAtMs >= webhookKubeconfigAgeMsMax) {
      this.#readAtMs = clock.monotonicMs();
      try {
        this.#byHost = readUsers(this.#path);
      } catch (err) {
        log.warn({ err, path: this.#path }, 'failed to reload the credentials for webhooks; keeping the previous ones');
      }
    }
    const hosts = [hostname, ...[...hostname.matchAll(/\./g)].map(({ index }) => `*${hostname.slice(index)}`)];
    const names = [...hosts.map((host) => `${host}:${port || 443}`), ...(port === '' ? hosts : [])];
    return this.#byHost.get(names.find((name) => this.#byHost.has(name)) ?? '*');
  }
}

function readUsers(path: string): ReadonlyMap<string, Credential> {
  const config = readConfigMapping(path);
  const users = new Map(
    config.nodes('users').map((node) => [node.requiredText('name'), credentialOf(node.node('user'), dirname(path))]),
  );
  const current = findNamedEntry(config, 'contexts', config.text('current-context') ?? '')?.node('context');
  const fallback = users.get('*') ?? users.get(current?.text('user') ?? '');
  return fallback === undefined ? users : users.set('*', fallback);
}

function credentialOf(user: ConfigNode | undefined, directory: string): Credential {
  if (user === undefined) return { keyPair: undefined, authorization: undefined };
  const unsupported = ['exec', 'auth-provider', 'as'].find((field) => user.has(field));
  if (unsupported !== undefined) throw user.problem(`${unsupported}: is not supported; use a client certificate or tokenFile`);
  const cert = pemOf(user, 'client-certificate', directory);
  const key = pemOf(user, 'client-key', directory);
  if (!cert !== !key) throw user.problem('client-certificate and client-key must be set together');
  const keyPair = cert && key ? { cert, key } : undefined;
  try {
    if (keyPair !== undefined) createSecureContext(keyPair);
  } catch (error) {
    throw user.problem(`client-certificate: ${errorMessage(error)}`);
  }
  return { keyPair, authorization: authorizationOf(user, directory) };
}
