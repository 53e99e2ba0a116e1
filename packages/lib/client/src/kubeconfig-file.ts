import { isRecord } from '@flotilla/api';

type Fields = Readonly<Record<string, unknown>>;

/** The content of a kubeconfig. The fields of its entries are not checked. */
export interface KubeconfigFile extends Fields {
  readonly clusters: readonly { readonly name: string; readonly cluster?: Fields }[];
  readonly users: readonly { readonly name: string; readonly user?: Fields }[];
  readonly contexts: readonly { readonly name: string; readonly context?: Fields }[];
  readonly 'current-context'?: string;
}

/**
 * Checks the outline of a parsed kubeconfig, and adds the lists that it lacks. Its callers parse, because a daemon
 * loads the YAML parser only if it has to.
 * @throws Error
 */
export function kubeconfigFileOf(document: unknown): KubeconfigFile {
  if (!isRecord(document)) throw new Error('it is not a mapping');
  const [clusters, users, contexts] = ['clusters', 'users', 'contexts'].map((field) => {
    const entries = document[field] ?? [];
    if (Array.isArray(entries) && entries.every(isRecord)) return entries;
    throw new Error(`"${field}" is not a list of entries`);
  });
  // The cast is safe, because the entries' names are only compared.
  return { apiVersion: 'v1', kind: 'Config', ...document, clusters, users, contexts } as unknown as KubeconfigFile;
}

/** The fields of the cluster, user or context of that name. */
export function kubeconfigEntry(file: KubeconfigFile, kind: 'cluster' | 'user' | 'context', name: unknown): Fields | undefined {
  const entries: readonly Fields[] = file[`${kind}s`];
  const fields = entries.find((entry) => entry['name'] === name)?.[kind];
  return isRecord(fields) ? fields : undefined;
}

/** The PEM in a field such as `client-key-data`; empty if there is none. */
export function inlinePem(
  fields: Fields | undefined,
  name: 'certificate-authority' | 'client-certificate' | 'client-key',
): string {
  const data = fields?.[`${name}-data`];
  return typeof data === 'string' ? Buffer.from(data, 'base64').toString() : '';
}
