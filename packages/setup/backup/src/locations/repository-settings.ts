import { isUtf8 } from 'node:buffer';
import { posix, resolve } from 'node:path';
import { unescape as percentDecode } from 'node:querystring';
import { ConfigError } from '@flotilla/base';
import { readLimited } from '@flotilla/system';

/** restic's environment variables: the repository, its password, and the credentials for S3. */
export type RepositorySettings = Readonly<Record<string, string>>;

const requiredForS3 = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'];
const proxyVariables = ['HTTPS_PROXY', 'HTTP_PROXY', 'NO_PROXY'].flatMap((name) => [name, name.toLowerCase()]);
const optionalForS3 = ['AWS_SESSION_TOKEN', 'AWS_DEFAULT_REGION', 'SSL_CERT_FILE', ...proxyVariables];

/** @throws ConfigError */
export function repositorySettings(
  location: string,
  passwordFile: string | undefined,
  environment: NodeJS.ProcessEnv,
): RepositorySettings {
  const isS3 = /^s3:https?:\/\/[^/@]+\/[^/]/.test(location);
  if (!isS3 && /^(?:[a-z0-9]+:|$)/.test(location))
    throw new ConfigError('--repository must be a directory or s3:https://ENDPOINT/BUCKET[/PREFIX]');
  const password = passwordFile === undefined ? environment['RESTIC_PASSWORD'] : readPassword(passwordFile);
  if (!password) throw new ConfigError('the repository needs a password; pass --password-file, or set RESTIC_PASSWORD');
  if (!isS3) return { RESTIC_REPOSITORY: resolve(location), RESTIC_PASSWORD: password };
  // Require explicit S3 credentials. Otherwise restic would get them from the cloud's metadata service, which
  // pods can usually reach too.
  if (requiredForS3.some((name) => !environment[name]))
    throw new ConfigError(`S3 needs credentials; set ${requiredForS3.join(' and ')}`);
  const forS3 = [...requiredForS3, ...optionalForS3].flatMap((name) => (environment[name] ? [[name, environment[name]]] : []));
  return { RESTIC_REPOSITORY: location, RESTIC_PASSWORD: password, ...Object.fromEntries(forS3) };
}

/** A file that is not UTF-8 only gets a warning, because existing backups are encrypted with the password that it yields. */
export function readPassword(file: string, warn = (line: string): unknown => process.stderr.write(`${line}\n`)): string {
  const bytes = readLimited(file);
  if (!isUtf8(bytes))
    warn(
      `Warning: ${file} is not valid UTF-8, but perhaps Windows-1252 or UTF-16, so the password is not the one that an editor shows. Keep this file for existing backups, and save a copy as UTF-8 for new ones`,
    );
  const password = bytes.toString().trim();
  if (password === '') throw new ConfigError(`${file} is empty; --password-file must contain a password`);
  return password;
}

/** @returns undefined for a bucket */
export function directoryOf({ RESTIC_REPOSITORY: location }: RepositorySettings): string | undefined {
  return location?.startsWith('/') ? location : undefined;
}

export interface BucketLocation {
  readonly origin: string;
  readonly bucket: string;
  /** What the keys of the repository's files start with: nothing, or a path with a final slash. */
  readonly prefix: string;
}

/** Splits an S3 location as restic does. */
export function bucketOf({ RESTIC_REPOSITORY: location = '' }: RepositorySettings): BucketLocation {
  const [, origin = '', path = ''] = /^s3:(https?:\/\/[^/]+)\/([^?#]*)/.exec(location) ?? [];
  const [bucket = '', ...names] = percentDecode(path).split('/');
  const prefix = posix.join(names.join('/'), 'config').slice(0, -'config'.length);
  return { origin, bucket, prefix };
}

/** Is the same for every spelling of a location. */
export function canonicalLocation(settings: RepositorySettings): string {
  const directory = directoryOf(settings);
  if (directory !== undefined) return directory;
  const { origin, bucket, prefix } = bucketOf(settings);
  return `${URL.canParse(origin) ? new URL(origin).host : origin}/${bucket}/${prefix}`;
}

export function isSameLocation(a: RepositorySettings, b: RepositorySettings): boolean {
  return canonicalLocation(a) === canonicalLocation(b);
}

/** Replaces the proxy variables with those of an environment. As in Go, an uppercase variable wins unless it is empty. */
export function withProxyOf(environment: NodeJS.ProcessEnv, settings: RepositorySettings): RepositorySettings {
  const result = Object.fromEntries(Object.entries(settings).filter(([name]) => !proxyVariables.includes(name)));
  for (const name of proxyVariables) if (environment[name]) result[name.toUpperCase()] ??= environment[name];
  return result;
}

export function hasProxy(settings: RepositorySettings): boolean {
  return Object.keys(settings).some((name) => /^https?_proxy$/i.test(name));
}
