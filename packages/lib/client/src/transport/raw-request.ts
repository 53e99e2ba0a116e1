import type { IncomingHttpHeaders } from 'node:http';
import type { ResponseBody } from '@flotilla/http/dial';

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

export interface RawRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE' | 'HEAD';
  /** Absolute path: `/api/v1/namespaces`. */
  readonly path: string;
  readonly query?: Query;
  /** A string or Buffer is sent as it is, anything else as JSON. */
  readonly body?: unknown;
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
  /** Disables the timeout between body chunks, for unbounded responses such as followed logs. */
  readonly streaming?: boolean;
  /** Called with each warning of the response, also of an error. */
  readonly onWarning?: ((text: string) => void) | undefined;
}

export interface RawResponse {
  readonly code: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: ResponseBody;
  readonly server: string;
}
