/** The ConfigMap with the settings of all gateways. */
export const gatewaySettings = {
  namespace: 'kube-system',
  name: 'flotilla-gateway',
  /** The reason of the event with which a gateway rejects a key. */
  rejectedReason: 'SettingRejected',
} as const;
