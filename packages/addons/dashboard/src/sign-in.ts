import { hasReason, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { signInNamespace, signInSecretName } from '@flotilla/client/sign-in-link';

/**
 * Exchanges a sign-in code for its token. A code works once, even for concurrent requests.
 * @param nowMs for the expiry check, since unused links are never deleted
 * @returns undefined if the code is unknown, used or expired, or if the dashboard's user may not redeem links
 */
export async function redeemSignInCode(client: ApiClient, code: string, nowMs: number): Promise<string | undefined> {
  const secrets = client.resource(resourceTypes.secrets);
  const names = { namespace: signInNamespace };
  const name = signInSecretName(code);
  try {
    const { metadata, data } = await secrets.get(name, names);
    await secrets.delete(name, { ...names, preconditions: { uid: metadata.uid } });
    const untilMs = Number(Buffer.from(data?.['until'] ?? '', 'base64').toString());
    return untilMs > nowMs ? Buffer.from(data?.['token'] ?? '', 'base64').toString() : undefined;
  } catch (error) {
    if (hasReason(error, 'NotFound', 'Conflict', 'Forbidden')) return undefined;
    throw error;
  }
}
