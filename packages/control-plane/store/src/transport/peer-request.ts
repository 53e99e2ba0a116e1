import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { ReloadingTls } from '@flotilla/process';

/**
 * Sends a request without a body to a member's peer listener.
 * @returns the parsed JSON response
 * @throws Error with the response body if the status is not 200, or after `timeoutMs` of inactivity
 */
export function requestFromPeer(url: string, tls: ReloadingTls | undefined, timeoutMs: number, method = 'GET'): Promise<unknown> {
  const send = url.startsWith('https:') ? httpsRequest : httpRequest;
  return new Promise((resolve, reject) => {
    const request = send(url, { ...tls?.current(), method, timeout: timeoutMs }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (part: string) => {
        text += part;
      });
      response.on('error', reject);
      response.on('end', () => {
        try {
          if (response.statusCode !== 200) throw new Error(text.trim());
          resolve(JSON.parse(text));
        } catch (error) {
          reject(error);
        }
      });
    });
    request.on('timeout', () => request.destroy(new Error('timed out')));
    request.on('error', reject);
    request.end();
  });
}
