import { hasReason, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { signInNamespace, signInSecretName } from '@flotilla/client/sign-in-link';

/**
 * Takes the token that a link stands for. It works once: of two browsers that come with the same link, one gets it.
 * @param nowMs links have an end, and nobody deletes those that were never used
 * @returns undefined for a code that was never given out, was used, or has ended
 */
export async function redeem(client: ApiClient, code: string, nowMs: number): Promise<string | undefined> {
  const secrets = client.resource(resourceTypes.secrets);
  const names = { namespace: signInNamespace };
  const name = signInSecretName(code);
  try {
    const { metadata, data } = await secrets.get(name, names);
    await secrets.delete(name, { ...names, preconditions: { uid: metadata.uid } });
    const untilMs = Number(Buffer.from(data?.['until'] ?? '', 'base64').toString());
    return untilMs > nowMs ? Buffer.from(data?.['token'] ?? '', 'base64').toString() : undefined;
  } catch (error) {
    if (hasReason(error, 'NotFound') || hasReason(error, 'Conflict')) return undefined;
    throw error;
  }
}
