import type { ServiceAccount } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import type { ConfigNode } from '@flotilla/config';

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

export function readTokenAttributes(node: ConfigNode): TokenAttributes {
  const audience = node.requiredText('serviceAccountTokenAudience');
  const cacheType = node.oneOf('cacheType', ['Token', 'ServiceAccount']);
  const requiresAccount = node.flag('requireServiceAccount') ?? node.missing('requireServiceAccount');
  const requiredKeys = node.texts('requiredServiceAccountAnnotationKeys');
  const optionalKeys = node.texts('optionalServiceAccountAnnotationKeys');

  if (requiredKeys.length > 0 && !requiresAccount)
    throw node.problem('requireServiceAccount: required annotation keys need true');
  const keys = [...requiredKeys, ...optionalKeys];
  if (new Set(keys).size < keys.length) throw new ConfigError(`${node.where}: an annotation key is listed twice`);
  return { audience, cacheType, requiresAccount, requiredKeys, optionalKeys };
}
