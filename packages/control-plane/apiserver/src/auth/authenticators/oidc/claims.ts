import type { Program } from '@flotilla/cel';
import { credentialIdKey, type UserInfo, withAuthenticatedGroup } from '../../../requests/user-info.js';
import { TokenRejectedError } from '../authenticator.js';
import { enforceValidationRules, evaluateString, evaluateStrings, type ValidationRule } from './expressions.js';

export type Claims = Readonly<Record<string, unknown>>;

/** Where an attribute of the user comes from: one claim, or a CEL expression over all of them. */
export type ClaimSource = { readonly claim: string; readonly prefix: string } | Program;

/** How the claims of one issuer become a user. */
export interface ClaimMapping {
  readonly username: ClaimSource;
  readonly groups: ClaimSource | undefined;
  readonly uid?: ClaimSource | undefined;
  readonly extra?: Readonly<Record<string, Program>>;
  /** Claims that must be present with exactly these values. */
  readonly required: Readonly<Record<string, string>>;
  readonly claimRules?: readonly ValidationRule[];
  readonly userRules?: readonly ValidationRule[];
}

/** @throws TokenRejectedError if a claim is missing or invalid, or a rule fails */
export function userOfClaims(claims: Claims, mapping: ClaimMapping): UserInfo {
  for (const [name, value] of Object.entries(mapping.required)) {
    if (claims[name] !== value) throw new TokenRejectedError(`oidc: required claim ${name} is missing or has another value`);
  }
  enforceValidationRules('claim validation expression', mapping.claimRules ?? [], claims);
  const user = {
    username: usernameOf(claims, mapping.username),
    uid: mapping.uid === undefined ? '' : stringOf('uid', claims, mapping.uid),
    groups: mapping.groups === undefined ? [] : groupsOf(claims, mapping.groups),
    extra: extraOf(claims, mapping.extra),
  };
  // The rules do not see `system:authenticated`, so that they can forbid every `system:` group.
  enforceValidationRules('user info validation rule', mapping.userRules ?? [], user);
  return { ...user, groups: withAuthenticatedGroup(user.username, user.groups) };
}

function stringOf(attribute: string, claims: Claims, source: ClaimSource): string {
  if (!('claim' in source)) return evaluateString(`${attribute} claim expression`, source, claims);
  const value = claims[source.claim];
  if (typeof value === 'string') return value;
  throw new TokenRejectedError(`oidc: the ${attribute} claim "${source.claim}" is missing or is not a string`);
}

function usernameOf(claims: Claims, source: ClaimSource): string {
  const name = stringOf('username', claims, source);
  if (name === '') throw new TokenRejectedError('oidc: the username is empty');
  if (!('claim' in source)) return name;
  // Reject an unverified email address as the username, because it may belong to another person.
  if (source.claim === 'email' && 'email_verified' in claims && claims['email_verified'] !== true)
    throw new TokenRejectedError('oidc: email not verified');
  return source.prefix + name;
}

function groupsOf(claims: Claims, source: ClaimSource): readonly string[] {
  if (!('claim' in source)) return evaluateStrings('group claim expression', source, claims);
  const groups: readonly unknown[] = [claims[source.claim] ?? []].flat();
  if (groups.every((group) => typeof group === 'string')) return groups.map((group) => source.prefix + group);
  throw new TokenRejectedError(`oidc: the groups claim "${source.claim}" is not a string or a list of strings`);
}

function extraOf(claims: Claims, expressions: ClaimMapping['extra'] = {}): UserInfo['extra'] {
  const { jti } = claims;
  const extra: Record<string, readonly string[]> =
    typeof jti === 'string' && jti !== '' ? { [credentialIdKey]: [`JTI=${jti}`] } : {};
  for (const [key, program] of Object.entries(expressions)) {
    const values = evaluateStrings(`extra claim expression for ${key}`, program, claims);
    if (values.length > 0) extra[key] = values;
  }
  return extra;
}
