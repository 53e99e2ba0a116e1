/** The ConfigMap with the settings of all gateways. */
export const gatewaySettings = {
  namespace: 'kube-system',
  name: 'flotilla-gateway',
  /** The reason of the event with which a gateway rejects a key. */
  rejectedReason: 'SettingRejected',
} as const;

/** Ends the message of a rejection. Without it, the event of an earlier version would be repeated, and keep that version. */
export function rejectedVersionSuffix(resourceVersion: string): string {
  return ` (resourceVersion ${resourceVersion})`;
}
