/** The ConfigMap with the settings of all gateways. */
export const gatewaySettings = {
  namespace: 'kube-system',
  name: 'flotilla-gateway',
  /** The key that says which nodes serve sites on their IPv6 addresses: `true`, `false` or `auto`. */
  ipv6Key: 'ipv6',
  /** On a Node: with `auto`, `true` serves sites on its global IPv6 addresses although its IPv4 address is private. */
  ipv6Label: 'flotilla.local/gateway-ipv6',
  /** On a Node: the IPv6 addresses on which its proxy serves sites, separated by commas. */
  ipv6Annotation: 'flotilla.local/gateway-ipv6-addresses',
  /** The reason of the event with which a gateway rejects a key. */
  rejectedReason: 'SettingRejected',
} as const;

/** Ends the message of a rejection. Without it, the event of an earlier version would be repeated, and keep that version. */
export function rejectedVersionSuffix(resourceVersion: string): string {
  return ` (resourceVersion ${resourceVersion})`;
}
