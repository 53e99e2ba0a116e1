import { ConfigError, networkErrorText } from '@flotilla/base';
import { HttpClient, proxyFromEnvironment } from '@flotilla/http/dial';
import { readLimited, trustedCas } from '@flotilla/system';
import { AwsV4Signer } from 'aws4fetch';
import { bucketResponseBytesMax, errorTextMax } from '../limits.ts';
import { printable } from '../reporter.ts';
import { type BucketLocation, bucketOf, type RepositorySettings } from './repository-settings.ts';

/** The server does not accept the credentials, so no retry can succeed. */
export class CredentialsError extends ConfigError {}

const wrongKey = 'the access key is wrong or revoked; correct AWS_ACCESS_KEY_ID';
const wrongKeys = 'the access key is wrong, revoked or expired; correct AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY';
const wrongToken = 'the session token is wrong or has expired; use a permanent access key, without AWS_SESSION_TOKEN';

/** By S3's error code. */
const credentialProblems = new Map([
  ['InvalidAccessKeyId', wrongKey],
  ['SignatureDoesNotMatch', 'the secret key is wrong; correct AWS_SECRET_ACCESS_KEY'],
  ['ExpiredToken', wrongToken],
  ['InvalidToken', wrongToken],
  ['InvalidTokenId', wrongToken],
]);

interface Reply {
  readonly status: number;
  readonly body: string;
  /** The bucket's region, if the server names it. */
  readonly region: string | undefined;
}

/** Lists a bucket without restic, which does not tell an empty location from one that it cannot read. */
export class Bucket {
  readonly #settings: RepositorySettings;
  readonly #location: BucketLocation;
  readonly #signal: AbortSignal;
  readonly #client: HttpClient;
  #region: string | undefined;

  constructor(settings: RepositorySettings, signal: AbortSignal) {
    this.#settings = settings;
    this.#location = bucketOf(settings);
    this.#signal = signal;
    this.#region = settings['AWS_DEFAULT_REGION'];

    const proxyFor = proxyFromEnvironment(settings);
    const caFile = settings['SSL_CERT_FILE'];
    const ca = [...trustedCas(), ...(caFile === undefined ? [] : [readLimited(caFile).toString()])];
    this.#client = new HttpClient({ router: (url) => [{ proxy: proxyFor(url) }], tls: { ca } });
  }

  /**
   * Lists the first page of the keys that start with a path in the repository. A missing bucket has none.
   * @throws CredentialsError, or ConfigError for anything but a listing
   */
  async list(path: string): Promise<{ readonly keys: readonly string[]; readonly hasMore: boolean }> {
    const query = `list-type=2&prefix=${encodeURIComponent(this.#location.prefix + path)}`;
    this.#region ??= await this.#findRegion();
    const reply = await this.#get(query);
    const { status, body } = reply;
    if (status === 404 && element(body, 'Code') === 'NoSuchBucket') return { keys: [], hasMore: false };
    if (status !== 200 || !/<\/ListBucketResult>\s*$/.test(body)) throw errorOf(reply);

    const keys = [...body.matchAll(/<Key>([^<]*)/g)].map(([, key = '']) => key);
    return { keys, hasMore: element(body, 'IsTruncated') === 'true' };
  }

  close(): Promise<void> {
    return this.#client.destroy();
  }

  /** A key may be allowed to list a bucket but not to read its location, so a refusal is left to the listing. */
  async #findRegion(): Promise<string | undefined> {
    const { status, body, region } = await this.#get('location=');
    if (status !== 200) return region;
    const constraint = element(body, 'LocationConstraint');
    return constraint === 'EU' ? 'eu-west-1' : constraint;
  }

  async #get(query: string): Promise<Reply> {
    const { AWS_ACCESS_KEY_ID = '', AWS_SECRET_ACCESS_KEY = '', AWS_SESSION_TOKEN = '' } = this.#settings;
    const { url, headers } = await new AwsV4Signer({
      url: `${this.#bucketUrl()}?${query}`,
      service: 's3',
      // Without a region, the signer takes it from the endpoint's name, or else uses us-east-1.
      region: this.#region ?? '',
      accessKeyId: AWS_ACCESS_KEY_ID,
      secretAccessKey: AWS_SECRET_ACCESS_KEY,
      sessionToken: AWS_SESSION_TOKEN,
    }).sign();

    try {
      const response = await this.#client.request({
        method: 'GET',
        origin: url.origin,
        path: url.pathname + url.search,
        headers: Object.fromEntries(headers),
        signal: this.#signal,
      });
      let body = '';
      for await (const chunk of response.body) {
        body += chunk;
        if (body.length > bucketResponseBytesMax) throw new Error('the response is too large');
      }
      const region = response.headers['x-amz-bucket-region']?.toString() ?? element(body, 'Region');
      return { status: response.statusCode, body, region };
    } catch (error) {
      throw new ConfigError(`${url.host}: ${networkErrorText(error)}`);
    }
  }

  /** Amazon serves a bucket only in its region, and Alibaba only under its own host name. restic reaches both from any endpoint of theirs. */
  #bucketUrl(): string {
    const { origin, bucket } = this.#location;
    const { protocol, host } = new URL(origin);
    const isAmazon = /^s3([.-](dualstack\.)?[a-z]{2}-[a-z-]+-\d)?\.amazonaws\.com$/.test(host);
    if (isAmazon && /^[a-z0-9-]+$/.test(this.#region ?? ''))
      return `${protocol}//s3.dualstack.${this.#region}.amazonaws.com/${bucket}/`;
    return host.endsWith('.aliyuncs.com') ? `${protocol}//${bucket}.${host}/` : `${origin}/${bucket}/`;
  }
}

function element(xml: string, name: string): string | undefined {
  return new RegExp(`<${name}(?: [^>]*)?>([^<]+)</${name}>`).exec(xml)?.[1];
}

function errorOf({ status, body }: Reply): ConfigError {
  const code = element(body, 'Code');
  const problem = credentialProblems.get(code ?? '');
  if (problem !== undefined) return new CredentialsError(`${problem} (S3 responded with ${code})`);

  const said = [code ?? 'no listing', element(body, 'Message')].filter(Boolean).join(': ');
  const response = `S3 responded with status ${status}, ${printable(said).slice(0, errorTextMax)}`;
  // Cloudflare's R2 rejects a key with this status, where Amazon uses 403 and one of the codes above.
  if (status === 401) return new CredentialsError(`${wrongKeys} (${response})`);

  const advice = status === 403 ? '; check the access key, and that it may list the bucket' : '';
  return new ConfigError(`${response}${advice}`);
}
