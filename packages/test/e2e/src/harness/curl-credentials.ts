import { readFile, writeFile } from 'node:fs/promises';

const fields = {
  '--cacert': 'certificate-authority-data',
  '--cert': 'client-certificate-data',
  '--key': 'client-key-data',
};

/**
 * Writes a kubeconfig's CA, client certificate and key to files whose paths start with `prefix`.
 * @returns the curl flags that use them
 */
export async function writeCurlCredentials(kubeconfig: string, prefix: string): Promise<readonly string[]> {
  const config = await readFile(kubeconfig, 'utf8');
  const flags: string[] = [];
  for (const [flag, field] of Object.entries(fields)) {
    const file = `${prefix}-${field}`;
    await writeFile(file, Buffer.from(new RegExp(`${field}: (\\S+)`).exec(config)?.[1] ?? '', 'base64'), { mode: 0o600 });
    flags.push(flag, file);
  }
  return flags;
}
