import { isRecord, type ServiceAccount } from '@flotilla/api';

/** A credential provider's `tokenAttributes`: it exchanges a pod's service account token for registry credentials. */
export interface TokenAttributes {
  readonly audience: string;
  readonly cacheType: 'Token' | 'ServiceAccount';
  readonly requiresAccount: boolean;
  readonly requiredKeys: readonly string[];
  readonly optionalKeys: readonly string[];
}

/** The service account of the pod that needs an image. */
export interface PullAccount {
  read(): Promise<ServiceAccount>;
  token(audience: string): Promise<string>;
}

/** On whose behalf a provider is called. */
export interface PullIdentity {
  /** Responses are shared only within a scope. Empty for the node. */
  readonly scope: string;
  readonly accountUid?: string | undefined;
  /** Additional fields of the CredentialProviderRequest. */
  readonly fields?: { readonly serviceAccountToken: string; readonly serviceAccountAnnotations: object };
}

/** @returns undefined if the provider does not serve this pod */
export async function pullIdentity(attributes?: TokenAttributes, account?: PullAccount): Promise<PullIdentity | undefined> {
  if (attributes === undefined || account === undefined) return attributes?.requiresAccount ? undefined : { scope: '' };
  const { audience, cacheType, requiredKeys, optionalKeys } = attributes;
  const { uid, annotations = {} } = (await account.read()).metadata;
  const has = (key: string) => Object.hasOwn(annotations, key);
  if (!requiredKeys.every(has)) return undefined;
  const entries = [...requiredKeys, ...optionalKeys].filter(has).map((key) => [key, annotations[key]]);
  const token = await account.token(audience);
  return {
    scope: JSON.stringify([cacheType === 'Token' ? token : uid, entries]),
    accountUid: uid,
    fields: { serviceAccountToken: token, serviceAccountAnnotations: Object.fromEntries(entries) },
  };
}

export function readTokenAttributes(value: unknown, invalid: (why: string) => Error): TokenAttributes {
  const {
    serviceAccountTokenAudience: audience,
    cacheType,
    requireServiceAccount: requiresAccount,
    requiredServiceAccountAnnotationKeys: requiredKeys = [],
    optionalServiceAccountAnnotationKeys: optionalKeys = [],
    ...others
  } = isRecord(value) ? value : {};
  const [other] = Object.keys(others);
  if (other !== undefined) throw invalid(`unknown field "${other}"`);
  if (typeof audience !== 'string' || audience === '') throw invalid('serviceAccountTokenAudience is required');
  if (cacheType !== 'Token' && cacheType !== 'ServiceAccount') throw invalid('cacheType must be Token or ServiceAccount');
  if (typeof requiresAccount !== 'boolean') throw invalid('requireServiceAccount must be true or false');
  if (!isStrings(requiredKeys) || !isStrings(optionalKeys)) throw invalid('annotation keys must be lists of strings');
  if (requiredKeys.length > 0 && !requiresAccount) throw invalid('required annotation keys need requireServiceAccount');
  const keys = [...requiredKeys, ...optionalKeys];
  if (new Set(keys).size < keys.length) throw invalid('an annotation key is listed twice');
  return { audience, cacheType, requiresAccount, requiredKeys, optionalKeys };
}

export function isStrings(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((one) => typeof one === 'string');
}
