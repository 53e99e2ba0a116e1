import { jsonText, parseJson } from '@flotilla/api';
import { adjustClock } from './cluster-clock.ts';
import { forbiddenText } from './forbidden-text.ts';
import { dropRefusedToken, token } from './session.ts';

/** An error response, with the server's message. */
export class ApiError extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

/** Whether the API says that the user may not have this, or that it does not exist. */
export function isDenied(error: unknown): boolean {
  return error instanceof ApiError && (error.code === 403 || error.code === 404);
}

/** Whether the same request can succeed only after a change in the cluster, such as a new permission. */
export function isRefusal(error: unknown): boolean {
  return error instanceof ApiError && error.code < 500 && error.code !== 429;
}

/** @param failures how many attempts in a row had failed before this one */
export function retryDelayMs(error: unknown, failures: number): number {
  return isRefusal(error) ? 30_000 : Math.min(15_000, 1_000 * 2 ** failures);
}

/**
 * After this time, a read's connection is taken for dead. It doubles whenever that happens, so that even the slowest response
 * arrives in the end.
 */
let readTimeoutMs = 90_000;

export interface ObjectMeta {
  readonly name: string;
  readonly namespace?: string;
  readonly uid: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly { apiVersion: string; kind: string; name: string; uid: string; controller?: boolean }[];
  readonly finalizers?: readonly string[];
  readonly managedFields?: unknown;
}

/** Any API object. Its other fields depend on its kind, and may be missing. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
  // biome-ignore lint/suspicious/noExplicitAny: the fields depend on the kind, which is known only at run time
  readonly [field: string]: any;
}

export interface RequestOptions {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly accept?: string;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly signal?: AbortSignal;
  /** A token to try in place of the session's, or null for none. Its refusal leaves the session alone. */
  readonly bearer?: string | null;
  /** Called with the text of each Warning header. */
  readonly onWarning?: (text: string) => void;
}

/**
 * Calls the API server as the signed-in user.
 * @throws ApiError
 */
export async function api<T = KubeObject>(path: string, call: RequestOptions = {}): Promise<T> {
  return withTypedItems(await fetchFromServer(`/k8s${path}`, call)) as T; // The cast is unchecked: the caller declares the response type.
}

/** Adds `kind` and `apiVersion` to a list's items, which the API server omits for built-in kinds. */
function withTypedItems(response: { readonly kind?: unknown; readonly apiVersion?: unknown; readonly items?: unknown } | null) {
  const { kind, apiVersion, items } = response ?? {};
  if (typeof kind !== 'string' || !kind.endsWith('List') || !Array.isArray(items)) return response;
  const type = { kind: kind.slice(0, -'List'.length), apiVersion };
  return { ...response, items: items.map((item: object) => ({ ...type, ...item })) };
}

/**
 * Like `api`, for responses that are not JSON.
 * @throws ApiError
 */
export async function apiText(path: string, call: RequestOptions = {}): Promise<string> {
  return (await request(`/k8s${path}`, call)).text();
}

/**
 * Calls the dashboard's server, or the API through it.
 * @throws ApiError
 */
export async function fetchFromServer<T>(path: string, call: RequestOptions = {}): Promise<T> {
  const text = call.method === undefined ? await readInTime(path, call) : await (await request(path, call)).text();
  // The casts are unchecked: the caller declares the response type.
  const body = parseJson(text) as { readonly items?: unknown } | null;
  // An aggregated API that is written in Go sends an empty list as null.
  return (body?.items === null ? { ...body, items: [] } : body) as T;
}

async function readInTime(path: string, call: RequestOptions): Promise<string> {
  const timeoutMs = readTimeoutMs;
  const deadline = AbortSignal.timeout(timeoutMs);
  try {
    return await (await request(path, { ...call, signal: AbortSignal.any([deadline, call.signal ?? deadline]) })).text();
  } catch (error) {
    if (!deadline.aborted) throw error;
    readTimeoutMs = Math.max(readTimeoutMs, 2 * timeoutMs);
    throw new Error(`The cluster did not respond within ${timeoutMs / 1_000} s.`);
  }
}

async function request(
  path: string,
  { method = 'GET', accept, body, contentType, signal, bearer, onWarning }: RequestOptions,
): Promise<Response> {
  const sent = bearer === undefined ? token.value : bearer;
  const sentMs = Date.now();
  const response = await fetch(path, {
    method,
    headers: {
      accept: accept ?? 'application/json',
      ...(sent && { authorization: `Bearer ${sent}` }),
      ...(body !== undefined && { 'content-type': contentType ?? 'application/json' }),
    },
    ...(body !== undefined && { body: jsonText(body) }),
    ...(signal !== undefined && { signal }),
  }).catch((error: unknown) => {
    throw signal?.aborted ? error : new Error('The dashboard’s server cannot be reached.', { cause: error });
  });
  // The dashboard's own responses have the date of its machine, which may be a workstation.
  if (path.startsWith('/k8s/')) adjustClock(response.headers.get('date'), sentMs);
  for (const [, text = ''] of response.headers.get('warning')?.matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g) ?? [])
    onWarning?.(text.replace(/\\(.)/g, '$1'));
  if (response.ok) return response;
  if (response.status === 401 && bearer === undefined && sent !== undefined) dropRefusedToken();
  const text = await response.text();
  throw new ApiError(response.status, forbiddenText(messageOf(text) ?? `${response.status} ${response.statusText}`));
}

function messageOf(text: string): string | undefined {
  try {
    return (JSON.parse(text) as { message?: string }).message;
  } catch {
    // The error body is not JSON, so use its text as the message.
    return text.trim() || undefined;
  }
}

/**
 * Opens a WebSocket to the API. Browsers cannot set its headers, so the token is sent as a
 * subprotocol.
 */
export function socket(path: string, protocols: readonly string[] = ['flotilla.local']): WebSocket {
  const bytes = new TextEncoder().encode(token.value ?? '');
  const text = btoa(String.fromCharCode(...bytes))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '');
  const url = new URL(path, location.href);
  url.protocol = location.protocol === 'https:' ? 'wss:' : 'ws:';
  const opened = new WebSocket(url, [...protocols, `base64url.bearer.authorization.k8s.io.${text}`]);
  opened.binaryType = 'arraybuffer';
  return opened;
}
