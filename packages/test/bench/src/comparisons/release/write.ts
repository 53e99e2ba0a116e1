import type * as CurrentApi from '@flotilla/api';
import type { Definition, Draft, FieldError, KubernetesObject } from '@flotilla/api';

/** `@flotilla/api` of this checkout or of a release. */
export type Api = typeof CurrentApi;
export type Json = Record<string, unknown>;

/** A create, or an update of the main resource or of a subresource. */
export interface Write {
  /** `create`, `update`, or the name of a subresource. */
  readonly operation: string;
  readonly body: Json;
  /** The stored object. A create has none. */
  readonly old?: Json;
}

/** All that a write's response depends on. */
export interface Result {
  /** The object after defaulting and preparation. Absent if the body cannot be decoded. */
  object?: Json;
  errors: readonly Pick<FieldError, 'field' | 'message'>[];
  warnings: readonly string[];
}

const now = '2026-01-02T03:04:05Z';

export function updatesOf({ subresources }: Definition): string[] {
  const writable = subresources.filter(({ name, part }) => name === 'status' || part !== undefined);
  return ['update', ...writable.map(({ name }) => name)];
}

/** Takes a write through the steps that the API server takes, without admission and storage. */
export function resultOf(api: Api, definition: Definition, write: Write): Result {
  const result: Result = { errors: [], warnings: [] };
  try {
    const { object: draft, warnings, disabledFields = [] } = api.decodeObject(definition, api.cloneJson(write.body));
    const old = api.cloneJson(write.old) as KubernetesObject | undefined; // safe cast: it is the result of an earlier write
    result.object = draft as Json; // safe cast: API objects are records
    api.applyDefaults(definition, draft);
    prepareAndCheck(api, definition, write.operation, draft, old);

    result.errors = api.strictErrors(definition, draft, old);
    const ofKind = write.operation === 'status' ? definition.statusWarnings?.(draft) : definition.warnings?.(draft, old);
    result.warnings = [...warnings, ...disabledFields, ...(ofKind ?? [])];
  } catch (error) {
    const causes = error instanceof api.StatusError ? error.status.details?.causes : undefined;
    result.errors = causes?.map(({ field = '', message = '' }) => ({ field, message })) ?? [
      { field: '', message: String(error) },
    ];
  }
  return result;
}

function prepareAndCheck(
  api: Api,
  definition: Definition,
  operation: string,
  draft: Draft<KubernetesObject>,
  old: KubernetesObject | undefined,
): void {
  const part = definition.subresources.find(({ name }) => name === operation)?.part;
  if (old === undefined) {
    api.prepareForCreate(definition, draft);
    api.checkCreate(definition, draft);
  } else if (part !== undefined) {
    api.prepareForPartUpdate(definition, part, draft, old, now);
    api.checkPartUpdate(definition, part, draft, old);
  } else if (operation === 'status') {
    api.prepareForStatusUpdate(definition, draft, old, now);
    api.checkStatusUpdate(definition, draft, old);
  } else {
    api.prepareForUpdate(definition, draft, old);
    api.checkUpdate(definition, draft, old);
  }
}
