const verbOfMethod: Readonly<Record<string, string>> = {
  POST: 'create',
  GET: 'get',
  HEAD: 'get',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
};

/**
 * Paths with their own Node subresource. With `orProxy`, `nodes/proxy` also grants access. All
 * other paths require `nodes/proxy`.
 */
const subresources: readonly (readonly [RegExp, string, orProxy: boolean])[] = [
  [/^\/stats(?:\/|$)/, 'stats', false],
  [/^\/metrics(?:\/|$)/, 'metrics', false],
  [/^\/logs(?:\/|$)/, 'log', false],
  [/^\/checkpoint(?:\/|$)/, 'checkpoint', false],
  [/^\/healthz(?:\/|$)/, 'healthz', true],
  [/^\/imageStore\/blobs\//, 'images', true],
  [/^\/configz$/, 'configz', true],
  [/^\/flagz$/, 'configz', false],
  [/^\/statusz$/, 'statusz', false],
  [/^\/(?:pods|runningpods)\/?$/, 'pods', true],
];

/** A request is authorized if the verb is allowed on any of the subresources. */
export interface NodeAccess {
  readonly verb: string;
  readonly subresources: readonly string[];
}

/**
 * Maps a request to the verb and Node subresources that authorize it. See "Kubelet
 * authentication/authorization" in the Kubernetes reference, and KEP-2862.
 */
export function accessOf(method: string, path: string): NodeAccess {
  const [, subresource, orProxy] = subresources.find(([pattern]) => pattern.test(path)) ?? [undefined, 'proxy', false];
  return { verb: verbOfMethod[method] ?? '', subresources: orProxy ? [subresource, 'proxy'] : [subresource] };
}
