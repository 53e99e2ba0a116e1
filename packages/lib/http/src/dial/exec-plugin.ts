import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { createSecureContext } from 'node:tls';
import { isatty } from 'node:tty';
import { type Clock, ConfigError, errorMessage } from '@flotilla/base';

type Fields = Readonly<Record<string, unknown>>;

const group = 'client.authentication.k8s.io';
const interactiveModes = ['Never', 'IfAvailable', 'Always'];
/** How long a plugin may run without a terminal. With one, it may be waiting for its user to sign in. */
const timeoutMs = 60_000;
const outputCharsMax = 1024 * 1024;
const stderrCharsMax = 2_000;

/** The `exec` field of a kubeconfig's user. */
export interface ExecConfig {
  readonly apiVersion: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly interactiveMode: string;
  readonly installHint: string | undefined;
  /** What `provideClusterInfo` passes to the plugin. */
  readonly cluster: Fields | undefined;
}

/** A token, a client certificate with its key as PEM, or both. */
export interface ExecCredential {
  readonly token?: string;
  readonly cert?: string;
  readonly key?: string;
}

/**
 * @param kubeconfig the file's directory, which a relative command starts from; its cluster entry; and that cluster's CA as PEM
 * @throws ConfigError
 */
export function parseExecConfig(
  exec: unknown,
  kubeconfig: { readonly directory: string; readonly cluster: unknown; readonly ca: string | undefined },
): ExecConfig {
  const { apiVersion, command, args, env, interactiveMode, installHint, provideClusterInfo } = fieldsOf(exec);
  if (apiVersion !== `${group}/v1` && apiVersion !== `${group}/v1beta1`)
    throw new ConfigError(`exec.apiVersion must be ${group}/v1 or ${group}/v1beta1`);
  if (!isText(command)) throw new ConfigError('exec.command must name a program');
  const mode = interactiveMode || (apiVersion.endsWith('beta1') ? 'IfAvailable' : '');
  if (!isText(mode) || !interactiveModes.includes(mode))
    throw new ConfigError(`exec.interactiveMode must be one of ${interactiveModes.join(', ')}`);
  const words = args ?? [];
  if (!Array.isArray(words) || words.some((word) => typeof word !== 'string'))
    throw new ConfigError('exec.args must be a list of strings');
  const variables = [env ?? []].flat().map(fieldsOf);
  if (variables.some(({ name, value }) => !isText(name) || typeof (value ?? '') !== 'string'))
    throw new ConfigError('exec.env must be a list of names and string values');
  return {
    apiVersion,
    command: command.includes('/') ? resolve(kubeconfig.directory, command) : command,
    args: words,
    env: Object.fromEntries(variables.map(({ name, value }) => [name, value ?? ''])),
    interactiveMode: mode,
    installHint: isText(installHint) ? installHint : undefined,
    cluster: provideClusterInfo === true ? clusterInfo(fieldsOf(kubeconfig.cluster), kubeconfig.ca) : undefined,
  };
}

function clusterInfo(cluster: Fields, ca: string | undefined): Fields {
  const copied = ['server', 'tls-server-name', 'insecure-skip-tls-verify', 'proxy-url', 'disable-compression'];
  const extensions = [cluster['extensions']].flat().map(fieldsOf);
  return {
    ...Object.fromEntries(copied.map((name) => [name, cluster[name]])),
    'certificate-authority-data': ca && Buffer.from(ca).toString('base64'),
    config: extensions.find(({ name }) => name === `${group}/exec`)?.['extension'],
  };
}

/** Runs a client-go credential plugin, and caches its credential until that expires or a server rejects it. */
export class ExecPlugin {
  readonly #config: ExecConfig;
  readonly #clock: Clock;
  readonly #closed = new AbortController();
  #cached: { readonly credential: ExecCredential; readonly expiresAtMs: number } | undefined;
  #running: Promise<ExecCredential> | undefined;

  constructor(config: ExecConfig, clock: Clock) {
    this.#config = config;
    this.#clock = clock;
  }

  /**
   * Returns the same object until the plugin has run again. Concurrent callers share one run.
   * @throws Error that never quotes the plugin's standard output
   */
  async credential(): Promise<ExecCredential> {
    if (this.#cached !== undefined && this.#clock.wallMs() < this.#cached.expiresAtMs) return this.#cached.credential;
    this.#running ??= this.#refresh().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /** Reports a 401 response to a request with this credential. */
  rejected(credential: ExecCredential | undefined): void {
    if (this.#cached?.credential === credential) this.#cached = undefined;
  }

  /** Kills the plugin if it is running. */
  close(): void {
    this.#closed.abort();
  }

  async #refresh(): Promise<ExecCredential> {
    try {
      this.#cached = parseCredential(await run(this.#config, this.#clock, this.#closed.signal), this.#config.apiVersion);
      return this.#cached.credential;
    } catch (error) {
      throw new Error(`getting credentials: exec: executable ${this.#config.command} ${errorMessage(error)}`);
    }
  }
}

function run(config: ExecConfig, clock: Clock, signal: AbortSignal): Promise<string> {
  const { apiVersion, command, args, interactiveMode, installHint, cluster } = config;
  const interactive = interactiveMode !== 'Never' && isatty(0);
  if (interactiveMode === 'Always' && !interactive) throw new Error('is interactive, but standard input is not a terminal');

  const info = JSON.stringify({ kind: 'ExecCredential', apiVersion, spec: { interactive, cluster } });
  const child = spawn(command, args, {
    env: { ...process.env, ...config.env, KUBERNETES_EXEC_INFO: info },
    // A plugin prints its sign-in instructions to standard error, even if it needs no input.
    stdio: [interactive ? 'inherit' : 'ignore', 'pipe', isatty(2) ? 'inherit' : 'pipe'],
    killSignal: 'SIGKILL',
    signal,
  });

  let [stdout, stderr] = ['', ''];
  let cancelTimeout = () => {};
  return new Promise<string>((resolve, reject) => {
    const fail = (why: string) => {
      child.kill('SIGKILL');
      for (const stream of [child.stdout, child.stderr]) stream?.destroy(); // its own children may hold them open
      reject(new Error([why, stderr.trim()].filter(Boolean).join(': ')));
    };
    if (!interactive) cancelTimeout = clock.after(timeoutMs, () => fail(`did not finish within ${timeoutMs / 1_000} s`));

    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      stdout += text;
      if (stdout.length > outputCharsMax) fail('printed too much output');
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderr = (stderr + text).slice(-stderrCharsMax);
    });

    child.once('error', ({ code }: NodeJS.ErrnoException) =>
      fail(
        code === 'ENOENT' ? `not found; ${installHint?.trim() ?? 'install it, or correct the kubeconfig'}` : `failed (${code})`,
      ),
    );
    child.once('close', (code, killedBy) => (code === 0 ? resolve(stdout) : fail(`failed with exit code ${code ?? killedBy}`)));
  }).finally(() => cancelTimeout());
}

function parseCredential(output: string, wantedVersion: string): { credential: ExecCredential; expiresAtMs: number } {
  const { apiVersion, kind, status } = fieldsOf(parseJson(output));
  if (kind !== 'ExecCredential' || apiVersion !== wantedVersion)
    throw new Error(`did not print an ExecCredential of ${wantedVersion} as JSON`);
  const { token, clientCertificateData: cert, clientKeyData: key, expirationTimestamp: expiry } = fieldsOf(status);
  if (isText(cert) !== isText(key)) throw new Error('returned only a certificate or a key, not both');
  const pair = isText(cert) && isText(key) ? { cert, key } : undefined;
  if (!isText(token) && pair === undefined) throw new Error('returned neither a token nor a certificate');
  try {
    if (pair !== undefined) createSecureContext(pair);
  } catch (error) {
    throw new Error(`returned an unusable certificate or key: ${errorMessage(error)}`);
  }
  const expiresAtMs = expiry ? Date.parse(String(expiry)) : Number.POSITIVE_INFINITY;
  if (Number.isNaN(expiresAtMs)) throw new Error('returned an invalid expirationTimestamp');
  return { credential: { ...(isText(token) && { token }), ...pair }, expiresAtMs };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined; // The error would quote the text, which may have a secret.
  }
}

function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' ? { ...value } : {};
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}
