import { credentialIdKey, type UserInfo, withAuthenticatedGroup } from '../../../requests/user-info.js';

/** How the claims of one issuer become a user. */
export interface ClaimMapping {
  readonly username: { readonly claim: string; readonly prefix: string };
  readonly groups: { readonly claim: string; readonly prefix: string } | undefined;
  readonly uidClaim: string | undefined;
  /** Claims that must be present with exactly these values. */
  readonly required: Readonly<Record<string, string>>;
}

/** @returns undefined if a mapped or required claim is missing or invalid */
export function userOfClaims(claims: Readonly<Record<string, unknown>>, mapping: ClaimMapping): UserInfo | undefined {
  for (const [name, value] of Object.entries(mapping.required)) {
    if (claims[name] !== value) return undefined;
  }
  const { claim, prefix } = mapping.username;
  const name = claims[claim];
  if (typeof name !== 'string' || name === '') return undefined;
  // Reject an unverified email address as the username, because it may belong to another person.
  if (claim === 'email' && 'email_verified' in claims && claims['email_verified'] !== true) return undefined;
  const groups = groupsOf(claims, mapping.groups);
  const uid = mapping.uidClaim === undefined ? '' : claims[mapping.uidClaim];
  if (groups === undefined || typeof uid !== 'string') return undefined;
  const { jti } = claims;
  const extra = typeof jti === 'string' && jti !== '' ? { [credentialIdKey]: [`JTI=${jti}`] } : {};
  const username = `${prefix}${name}`;
  return { username, uid, groups: withAuthenticatedGroup(username, groups), extra };
}

/** Reads the groups claim, which is a string or a list of strings. Returns undefined otherwise. */
function groupsOf(claims: Readonly<Record<string, unknown>>, mapping: ClaimMapping['groups']): readonly string[] | undefined {
  const value = mapping === undefined ? undefined : claims[mapping.claim];
  if (mapping === undefined || value === undefined || value === null) return [];
  const groups: unknown = typeof value === 'string' ? [value] : value;
  if (!Array.isArray(groups) || !groups.every((group) => typeof group === 'string')) return undefined;
  return groups.map((group) => `${mapping.prefix}${group}`);
}
