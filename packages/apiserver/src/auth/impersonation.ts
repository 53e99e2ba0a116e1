import { dns1123LabelProblems, dns1123SubdomainProblems, statusErrors } from '@flotilla/api';
import type { Exchange } from '../http/exchange.js';
import { fromHeader } from '../http/header-text.js';
import {
  serviceAccountsGroup,
  serviceAccountUserPrefix,
  type UserInfo,
  unauthenticatedGroup,
  withAuthenticatedGroup,
} from '../requests/user-info.js';
import type { Attributes, Authorizer } from './authorizers/authorizer.js';
import { forbiddenError } from './forbidden.js';
import { unescapeKey } from './unescape-key.js';

const extraPrefix = 'impersonate-extra-';

/**
 * Resolves the `Impersonate-User`, `-Group`, `-Uid` and `-Extra-…` headers, and checks that the
 * authenticated user may impersonate each value.
 * @returns the impersonated user, or undefined if the request does not impersonate
 * @throws StatusError Forbidden or BadRequest
 */
export async function impersonate(exchange: Exchange, authorizer: Authorizer): Promise<UserInfo | undefined> {
  const { headers } = exchange.request;
  // A repeated header uses its first value. An empty value counts as absent.
  const first = (name: string) => (headers[name] === undefined ? '' : (exchange.request.headersDistinct[name]?.[0] ?? ''));
  const username = fromHeader(first('impersonate-user'));
  const uid = fromHeader(first('impersonate-uid'));
  if (username === '') {
    for (const name in headers) {
      const needsUser =
        name === 'impersonate-group' || name.startsWith(extraPrefix) || (name === 'impersonate-uid' && uid !== '');
      if (needsUser) throw statusErrors.badRequest(`${name}: without impersonating a user`);
    }
    return undefined;
  }
  const { headersDistinct } = exchange.request;
  const groups = headersDistinct['impersonate-group']?.map(fromHeader) ?? [];
  const extra: Record<string, readonly string[]> = Object.create(null);
  for (const [name, values] of Object.entries(headersDistinct)) {
    if (name.startsWith(extraPrefix)) extra[unescapeKey(name.slice(extraPrefix.length))] = values?.map(fromHeader) ?? [];
  }
  for (const target of targets(username, groups, uid, extra)) await check(exchange.user, target, authorizer);
  return { username, uid, groups: withImpliedGroups(username, groups), extra };
}

type Target = Pick<Attributes, 'apiGroup' | 'namespace' | 'resource' | 'subresource' | 'name'>;

function* targets(
  username: string,
  groups: readonly string[],
  uid: string,
  extra: Readonly<Record<string, readonly string[]>>,
): Iterable<Target> {
  const plain = { apiGroup: '', namespace: '', subresource: '' };
  const account = serviceAccountOf(username);
  if (account === undefined) yield { ...plain, resource: 'users', name: username };
  else yield { ...plain, resource: 'serviceaccounts', namespace: account.namespace, name: account.name };
  for (const group of groups) yield { ...plain, resource: 'groups', name: group };
  const authentication = { ...plain, apiGroup: 'authentication.k8s.io' };
  if (uid !== '') yield { ...authentication, resource: 'uids', name: uid };
  for (const [key, values] of Object.entries(extra)) {
    for (const value of values) yield { ...authentication, resource: 'userextras', subresource: key, name: value };
  }
}

async function check(user: UserInfo, target: Target, authorizer: Authorizer): Promise<void> {
  const attributes: Attributes = {
    ...target,
    user,
    verb: 'impersonate',
    isResourceRequest: true,
    path: '',
    apiVersion: 'v1',
    fieldSelector: '',
  };
  const decision = await authorizer.authorize(attributes);
  if (decision.verdict !== 'allow') throw forbiddenError(attributes, decision.reason);
}

function withImpliedGroups(username: string, groups: readonly string[]): readonly string[] {
  if (username === 'system:anonymous') return groups.includes(unauthenticatedGroup) ? groups : [...groups, unauthenticatedGroup];
  const account = groups.length === 0 ? serviceAccountOf(username) : undefined;
  const ofAccount = account === undefined ? [] : [serviceAccountsGroup, `${serviceAccountsGroup}:${account.namespace}`];
  return withAuthenticatedGroup(username, [...groups, ...ofAccount]);
}

function serviceAccountOf(username: string): { readonly namespace: string; readonly name: string } | undefined {
  if (!username.startsWith(serviceAccountUserPrefix)) return undefined;
  const [namespace = '', name = '', ...rest] = username.slice(serviceAccountUserPrefix.length).split(':');
  const isValid = rest.length === 0 && dns1123LabelProblems(namespace).length + dns1123SubdomainProblems(name).length === 0;
  return isValid ? { namespace, name } : undefined;
}
