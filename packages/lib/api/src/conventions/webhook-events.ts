/** The Event in which an API server reports that it has rejected a webhook's certificate. Its `involvedObject` names the host. */
export const rejectedCertificateEvent = { namespace: 'kube-system', reason: 'WebhookCertificateRejected' } as const;

interface ClientConfig {
  readonly url?: string | undefined;
  readonly service?: { readonly namespace: string; readonly name: string } | undefined;
}

/** The host that a webhook's certificate must name; '' if its URL is invalid. */
export function webhookHost({ url = '', service }: ClientConfig): string {
  if (service !== undefined) return `${service.name}.${service.namespace}.svc`;
  return /^https:\/\/(\[[^\]]*\]|[^/:]*)/i.exec(url)?.[1] ?? '';
}
