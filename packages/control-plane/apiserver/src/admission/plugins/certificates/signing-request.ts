import type { Authorizer } from '../../../auth/authorizers/authorizer.js';
import type { UserInfo } from '../../../requests/user-info.js';

const group = 'certificates.k8s.io';

/**
 * Whether the user is authorized for `verb` on the signer, or on its domain's wildcard, such as
 * `example.org/*`.
 */
export async function isAuthorizedForSigner(
  user: UserInfo,
  verb: 'approve' | 'sign',
  signer: string,
  authorizer: Authorizer,
): Promise<boolean> {
  const [domain = ''] = signer.split('/');
  for (const name of [signer, `${domain}/*`]) {
    const decision = await authorizer.authorize({
      user,
      verb,
      name,
      apiGroup: group,
      apiVersion: '*',
      resource: 'signers',
      subresource: '',
      namespace: '',
      isResourceRequest: true,
      path: '',
      fieldSelector: '',
    });
    if (decision.verdict === 'allow') return true;
  }
  return false;
}
