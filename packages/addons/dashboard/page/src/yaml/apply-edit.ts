import { ApiError, type api, type KubeObject } from '../api/api.js';
import { conflictsOf, mergePatch, withResourceVersion } from './merge-patch.js';
import { objectText } from './object-text.js';

/** How often an edit is sent. A retry can conflict again, because a controller may update the status in between. */
const attemptsMax = 5;

export interface Edit {
  /** The object's API path. */
  readonly path: string;
  /** The version that was loaded into the editor. */
  readonly base: KubeObject;
  readonly text: string;
  readonly dryRun: boolean;
}

export type EditResult =
  | { readonly before: KubeObject; readonly after: KubeObject }
  | { readonly conflicts: readonly string[]; readonly latest: KubeObject };

/**
 * Sends an edit. If the object has changed since it was loaded, the edit is retried on the latest version, but only if that overwrites
 * none of the changes.
 * @throws ApiError, or an Error for invalid YAML
 */
export async function applyEdit({ path, base, text, dryRun }: Edit, call: typeof api): Promise<EditResult> {
  const { parseManifestDocuments } = await import('@flotilla/yaml');
  const parse = (source: string): unknown => {
    const [first, ...others] = parseManifestDocuments(source);
    if (others.length > 0) throw new Error('The text must be one YAML document.');
    const duplicate = first?.duplicates.find(({ isMerged }) => !isMerged);
    if (duplicate !== undefined) throw new Error(`Remove the duplicate key: ${duplicate.message}.`);
    return first?.value;
  };

  const original = parse(await objectText(base));
  const edited = parse(text);
  if (typeof edited !== 'object' || edited === null || Array.isArray(edited))
    throw new Error('The document must be a YAML mapping with apiVersion, kind and metadata.');

  const { mistypedValues } = await import('@flotilla/api/mistyped-values');
  const mistake = mistypedValues(edited);
  if (mistake !== undefined) throw new Error(mistake);

  const patch = mergePatch(original, edited) ?? {};
  const url = `${path}?fieldValidation=Strict${dryRun ? '&dryRun=All' : ''}`;
  let before = base;
  for (let attempt = 1; ; attempt++) {
    try {
      const body = withResourceVersion(patch, before.metadata.resourceVersion ?? '');
      return { before, after: await call(url, { method: 'PATCH', contentType: 'application/merge-patch+json', body }) };
    } catch (error) {
      if (!(error instanceof ApiError) || error.code !== 409 || attempt === attemptsMax) throw error;
    }

    const latest = await call(path);
    const conflicts =
      latest.metadata.uid === base.metadata.uid
        ? conflictsOf(patch, original, parse(await objectText(latest)))
        : ['metadata.uid'];
    if (conflicts.length > 0) return { conflicts, latest };
    before = latest;
  }
}
