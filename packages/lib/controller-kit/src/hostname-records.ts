/** Maps each hostname to the namespace that owns it. The gateways write it, and an administrator may. */
export const hostnamesConfigMap = { namespace: 'kube-system', name: 'flotilla-hostnames' } as const;

export interface HostnameRecord {
  readonly namespace: string;
  /** The wall time since which no object of the namespace names the host. */
  readonly unusedSinceMs?: number;
}

/** The records by hostname or wildcard. */
export type HostnameRecords = ReadonlyMap<string, HostnameRecord>;

/** A key of a ConfigMap cannot have an asterisk, and a hostname has no underscore. */
export function hostnameKey(host: string): string {
  return host.replace(/^\*/, '_');
}

/** For example `shop`, or `shop unused-since=2026-01-01T00:00:00.000Z`. */
export function hostnameValue({ namespace, unusedSinceMs }: HostnameRecord): string {
  return unusedSinceMs === undefined ? namespace : `${namespace} unused-since=${new Date(unusedSinceMs).toISOString()}`;
}

export function parseHostnameRecords(data: Readonly<Record<string, string>> = {}): HostnameRecords {
  const records = new Map<string, HostnameRecord>();
  for (const [key, value] of Object.entries(data)) {
    const [namespace = '', unused = ''] = value.trim().split(/\s+/);
    const unusedSinceMs = Date.parse(unused.replace('unused-since=', ''));
    if (namespace !== '') records.set(key.replace(/^_/, '*'), { namespace, ...(unusedSinceMs >= 0 && { unusedSinceMs }) });
  }
  return records;
}

/** The command with which an administrator gives a host to a namespace. */
export function assignHostCommand(host: string, namespace: string): string {
  const patch = JSON.stringify({ data: { [hostnameKey(host)]: namespace } });
  return `kubectl -n ${hostnamesConfigMap.namespace} patch configmap ${hostnamesConfigMap.name} -p '${patch}'`;
}
