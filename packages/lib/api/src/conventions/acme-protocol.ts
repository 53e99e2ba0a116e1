/** The objects through which the ACME controller, the gateways and `flotilla why` communicate. */
export const acmeNames = {
  namespace: 'kube-system',
  /** The ConfigMap that enables ACME. */
  settings: 'flotilla-acme',
  /** The Secret with the account's private key. */
  account: 'flotilla-acme-account',
  /** The ConfigMap that maps each hostname being validated to its key authorization (RFC 8555, 8.1). */
  challenges: 'flotilla-acme-challenges',
  /** The ConfigMap that records since when objects have named their hostnames. */
  claimTimes: 'flotilla-acme-claims',
  /** The ConfigMap that lists the recent orders, for their budgets. */
  orders: 'flotilla-acme-orders',
  /** The label of the ConfigMaps that each record one unfinished order. */
  orderLabel: 'acme.flotilla.local/order',
} as const;

export const acmeAnnotations = {
  /** On an Ingress, Gateway or ListenerSet: any value but `true` opts out. */
  enabled: 'acme.flotilla.local/enabled',

  // On an issued Secret.
  server: 'acme.flotilla.local/server',
  fingerprint: 'acme.flotilla.local/fingerprint',
  notAfter: 'acme.flotilla.local/not-after',

  // On the record of an order.
  secret: 'acme.flotilla.local/secret',
  hosts: 'acme.flotilla.local/hosts',
  settingsHash: 'acme.flotilla.local/settings-hash',
  reason: 'acme.flotilla.local/reason',
  message: 'acme.flotilla.local/message',
  attempts: 'acme.flotilla.local/attempts',
  retryAt: 'acme.flotilla.local/retry-at',
} as const;

/** Why an order is unfinished. */
export type AcmeReason =
  | 'Ordering'
  | 'InvalidSettings'
  | 'UnsupportedHostname'
  | 'HostnameNotOwned'
  | 'HostnameRejected'
  | 'ForbiddenByCaa'
  | 'RateLimited'
  | 'AccountUnusable'
  | 'ExternalAccountRequired'
  | 'UserActionRequired'
  | 'SecretConflict'
  | 'WrongClock'
  | 'ValidationFailed'
  | 'ServerUnavailable'
  | 'OrderFailed';
