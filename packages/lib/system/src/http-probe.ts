import type { ClientRequest } from 'node:http';

/**
 * Whether the response to a request has the status 200. Discards its body.
 * @throws Error if no response arrives, such as after a refused connection or an aborted request
 */
export function respondsOk(request: ClientRequest): Promise<boolean> {
  return new Promise((resolve, reject) => {
    request.on('error', reject);
    request.on('response', (response) => resolve(response.resume().statusCode === 200));
  });
}
