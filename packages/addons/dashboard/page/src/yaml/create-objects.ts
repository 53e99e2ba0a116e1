import { ApiError, type api, isDenied, type KubeObject } from '../api/api.ts';
import { apiPath, type Resource } from '../api/resources.ts';
import { mistakeIn, readDocuments } from './read-documents.ts';
import { refusalText } from './refusal-text.ts';

export interface CreateRequest {
  readonly text: string;
  /** The default for objects without a namespace. */
  readonly namespace: string;
  readonly dryRun: boolean;
}

export interface CreateDeps {
  readonly call: typeof api;
  readonly findResource: (apiVersion: string, kind: string) => Promise<Resource | undefined>;
}

export type CreateResult =
  | { readonly resource: Resource; readonly object: KubeObject; readonly warnings: readonly string[] }
  /** In a dry run: the object needs an earlier one of the manifest, which was not really created. */
  | { readonly object: KubeObject; readonly needs: KubeObject }
  | { readonly error: string };

/**
 * Creates a manifest's objects in order. As with `kubectl create`, one that fails does not stop the others.
 * @throws Error before anything is created, if the text is not a manifest
 */
export async function createObjects(
  { text, namespace, dryRun }: CreateRequest,
  { call, findResource }: CreateDeps,
): Promise<readonly CreateResult[]> {
  const results: CreateResult[] = [];
  for (const body of await parseObjects(text)) {
    const { kind, metadata } = body;
    try {
      const mistake = await mistakeIn(body);
      if (mistake !== undefined) {
        results.push({ error: mistake });
        continue;
      }

      const planned = dryRun ? results.flatMap((result) => ('object' in result ? result.object : [])) : [];
      results.push(await createObject(body, planned, { namespace, dryRun }, { call, findResource }));
    } catch (error) {
      results.push({ error: `${kind} ${metadata.name ?? '(unnamed)'}: ${refusalText((error as Error).message, text)}` });
    }
  }
  return results;
}

/** @param planned the objects that a real run would have created before this one */
async function createObject(
  body: KubeObject,
  planned: readonly KubeObject[],
  { namespace: fallback, dryRun }: Omit<CreateRequest, 'text'>,
  { call, findResource }: CreateDeps,
): Promise<CreateResult> {
  const { apiVersion, kind, metadata } = body;
  const resource = await findResource(apiVersion, kind);
  if (resource === undefined) {
    const needs = planned.find((one) => defines(one, body));
    if (needs !== undefined) return { object: body, needs };
    throw new Error(`the API has no kind "${kind}" in ${apiVersion}; check the spelling, or install its CRD first`);
  }

  const warnings: string[] = [];
  const post = (namespace: string, sent: KubeObject) => {
    const path = `${apiPath(resource, namespace)}?fieldValidation=Strict${dryRun ? '&dryRun=All' : ''}`;
    return call(path, { method: 'POST', body: sent, onWarning: (warning) => warnings.push(warning) });
  };
  const inNamespace = (namespace: string) => ({ ...body, metadata: { ...metadata, namespace } });
  const namespace = metadata.namespace || fallback;
  try {
    return { resource, object: await post(namespace, body), warnings };
  } catch (error) {
    const needs = planned.find((one) => isMissed(one, namespace, error));
    if (needs === undefined) throw error;
    // The API server validates values only in a namespace that exists. Its other refusals there would not apply.
    if (needs.kind === 'Namespace')
      await post('default', inNamespace('default')).catch((refusal: unknown) => {
        if (refusal instanceof ApiError && refusal.code === 422) throw refusal;
      });
    return { object: resource.namespaced ? inNamespace(namespace) : body, needs };
  }
}

function defines({ kind: ownKind, spec }: KubeObject, { apiVersion, kind }: KubeObject): boolean {
  if (ownKind !== 'CustomResourceDefinition' || spec.names.kind !== kind) return false;
  return spec.versions.some(({ name }: { readonly name: string }) => apiVersion === `${spec.group}/${name}`);
}

/** Whether an error says that this object is missing. Admission plugins name it only in their message. */
function isMissed({ kind, metadata }: KubeObject, namespace: string, error: unknown): boolean {
  if (!isDenied(error) || (metadata.namespace ?? namespace) !== namespace) return false;
  const message = (error as Error).message.toLowerCase(); // The cast is safe, because a denial is an ApiError.
  const [type, name] = [kind.toLowerCase(), metadata.name];
  const phrases = [`${type} "${name}" not found`, `${type}s "${name}" not found`, `no ${type} with name ${name} was found`];
  return phrases.some((phrase) => message.includes(phrase));
}

async function parseObjects(text: string): Promise<readonly KubeObject[]> {
  const objects = (await readDocuments(text)).flatMap((value, index) => {
    const { kind, items } = value as Record<string, unknown>; // The cast is safe, because the parser skips null documents.
    const listed: unknown[] = String(kind).endsWith('List') && Array.isArray(items) ? items : [value];
    if (!listed.every(isObject))
      throw new Error(`Document ${index + 1} must be a YAML mapping with apiVersion, kind and metadata.`);
    return listed;
  });
  if (objects.length === 0) throw new Error('The text contains no object.');
  return objects;
}

function isObject(value: unknown): value is KubeObject {
  const { apiVersion, kind, metadata } = (value ?? {}) as Record<string, unknown>;
  return typeof apiVersion === 'string' && typeof kind === 'string' && typeof metadata === 'object' && metadata !== null;
}
