import { createHash, randomBytes } from 'node:crypto';
import { resourceTypes, type Secret } from '@flotilla/api';
import type { ApiClient } from '../api-client.js';

/** Holds one Secret per unused sign-in link. The CLI creates them, and the dashboard redeems them. */
export const signInNamespace = 'flotilla-dashboard';
/** How long a dashboard session lasts. */
const sessionSeconds = 12 * 3_600;
const linkLifetimeMs = 24 * 3_600_000;
const serviceAccount = 'administrator';
const label = { 'flotilla.local/sign-in': 'link' } as const;

/**
 * Returns the name of a sign-in link's Secret. It contains a hash of the link's code, so that it does not
 * reveal the code.
 */
export function signInSecretName(code: string): string {
  return `sign-in-${createHash('sha256').update(code).digest('hex').slice(0, 40)}`;
}

/** Creates a bearer token with the permissions and lifetime of a dashboard session. */
export async function createAdminToken(client: ApiClient): Promise<string> {
  const { status } = await client.request<{ readonly status: { readonly token: string } }>({
    method: 'POST',
    path: `/api/v1/namespaces/${signInNamespace}/serviceaccounts/${serviceAccount}/token`,
    body: { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: { expirationSeconds: sessionSeconds } },
  });
  return status.token;
}

/**
 * Creates a dashboard link that signs one browser in as the cluster's administrator, once.
 * @param client must be allowed to create tokens for the dashboard's service accounts
 * @param url where browsers reach the dashboard
 * @throws StatusError
 */
export async function createSignInLink(client: ApiClient, url: string): Promise<string> {
  const names = { namespace: signInNamespace };
  const token = await createAdminToken(client);
  const code = randomBytes(24).toString('base64url');
  const secrets = client.resource(resourceTypes.secrets);
  const untilMs = client.clock.wallMs() + linkLifetimeMs;
  const base64 = (text: string) => Buffer.from(text).toString('base64');
  await secrets.create({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: signInSecretName(code), ...names, labels: label },
    data: { token: base64(token), until: base64(String(untilMs)) },
  } as Secret);
  const { items } = await secrets.list({ ...names, labelSelector: 'flotilla.local/sign-in=link' });
  for (const { metadata } of items) {
    const ageMs = client.clock.wallMs() - Date.parse(metadata.creationTimestamp ?? '');
    // Ignore a failure to delete an expired link's Secret, because creating the next link retries it.
    if (ageMs > linkLifetimeMs) await secrets.delete(metadata.name, names).catch(() => {});
  }
  return `${url}/login/${code}`;
}
