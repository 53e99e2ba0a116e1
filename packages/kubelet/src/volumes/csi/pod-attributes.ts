import type { CSIDriver, Pod } from '@flotilla/api';
import { podUid } from '../../pod-model/pod-state.js';
import type { PayloadContext } from '../payload.js';
import type { VolumeFacts } from './volume-info.js';

/** The volume context entries requested by the CSIDriver's `podInfoOnMount` and `tokenRequests`. */
export async function podAttributes(
  pod: Pod,
  { lifecycle }: Pick<VolumeFacts, 'lifecycle'>,
  driver: CSIDriver | undefined,
  token: PayloadContext['token'],
): Promise<Readonly<Record<string, string>>> {
  const { podInfoOnMount, tokenRequests = [] } = driver?.spec ?? {};
  const info =
    podInfoOnMount === true
      ? {
          'csi.storage.k8s.io/pod.name': pod.metadata.name ?? '',
          'csi.storage.k8s.io/pod.namespace': pod.metadata.namespace ?? '',
          'csi.storage.k8s.io/pod.uid': podUid(pod),
          'csi.storage.k8s.io/serviceAccount.name': pod.spec.serviceAccountName ?? '',
          'csi.storage.k8s.io/ephemeral': String(lifecycle === 'Ephemeral'),
        }
      : {};
  if (tokenRequests.length === 0) return info;
  const tokens: Record<string, object> = {};
  for (const { audience, expirationSeconds } of tokenRequests) {
    const text = await token(pod, audience === '' ? undefined : audience, expirationSeconds);
    tokens[audience] = { token: text, expirationTimestamp: expiryOf(text) };
  }
  return { ...info, 'csi.storage.k8s.io/serviceAccount.tokens': JSON.stringify(tokens) };
}

/** The expiration time from a JWT's `exp` claim. */
function expiryOf(token: string): string | undefined {
  const claims = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString() || '{}') as { readonly exp?: number };
  return claims.exp === undefined ? undefined : `${new Date(claims.exp * 1_000).toISOString().slice(0, 19)}Z`;
}
