import { isRecord, type KubernetesObject } from '@flotilla/api';

/**
 * Points the object's admission or conversion webhooks at a local port instead of their Services,
 * whose pods are only simulated. Modifies the object. Webhooks that have a URL keep it.
 * @param ca the PEM certificate that verifies the local server
 */
export function redirectWebhooks(object: KubernetesObject, port: number, ca: string): void {
  for (const webhook of webhooksOf(object)) {
    const service = fieldAt(webhook, 'clientConfig', 'service');
    if (!isRecord(service)) continue;
    const path = String(service['path'] ?? '').replace(/^\//, '');
    const clientConfig = { url: `https://127.0.0.1:${port}/${path}`, caBundle: Buffer.from(ca).toString('base64') };
    // The cast is safe, because a field of `webhook` was just read, so it is an object.
    Object.assign(webhook as object, { clientConfig });
  }
}

function webhooksOf(object: KubernetesObject): readonly unknown[] {
  if (object.apiVersion.startsWith('apiextensions.k8s.io/')) return [fieldAt(object, 'spec', 'conversion', 'webhook')];
  const webhooks = fieldAt(object, 'webhooks');
  return object.apiVersion.startsWith('admissionregistration.k8s.io/') && Array.isArray(webhooks) ? webhooks : [];
}

/** Reads a nested field, or undefined if it is missing. The manifest is not validated yet, so it can have any shape. */
function fieldAt(root: unknown, ...path: readonly string[]): unknown {
  return path.reduce((value, name) => (isRecord(value) ? value[name] : undefined), root);
}
