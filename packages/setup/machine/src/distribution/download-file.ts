import { createWriteStream } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { followRedirects, HttpClient, proxyFromEnvironment } from '@flotilla/http/dial';
import { trustedCas } from '@flotilla/system';

/** How long a download may receive nothing. */
const silenceMsMax = 60_000;

/** Downloads a URL through the proxy that the environment names. Redirects must lead to HTTPS. */
export async function downloadFile(url: URL, path: string, environment = process.env): Promise<void> {
  if (url.protocol === 'file:') return copyFile(url, path);

  const proxyOf = proxyFromEnvironment(environment);
  const client = new HttpClient(
    { router: (to) => [{ proxy: proxyOf(to) }], tls: { ca: trustedCas() } },
    { headersTimeout: silenceMsMax, bodyTimeout: silenceMsMax },
  );
  try {
    const { statusCode, body } = await followRedirects(client, url, { requiresTls: true });
    if (statusCode !== 200) {
      await body.dump();
      throw new Error(`the server responded with ${statusCode}`);
    }
    await pipeline(body, createWriteStream(path));
  } finally {
    await client.destroy();
  }
}
