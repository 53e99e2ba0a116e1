/** The objects of `flotilla alerts`. */
export const alertNames = {
  namespace: 'kube-system',
  /** The Secret with the URLs. It owns the other two. */
  settings: 'flotilla-alerts',
  /** The Secret through which the control planes share what has been sent, which may quote logs. */
  record: 'flotilla-alerts-record',
  /** The ConfigMap that informs `flotilla why`. It has no URL. */
  status: 'flotilla-alerts-status',
} as const;

/** The annotations of the status ConfigMap. */
export const alertAnnotations = {
  /** The control plane that sends, and when it last confirmed that. */
  sender: 'alerts.flotilla.local/sender',
  confirmed: 'alerts.flotilla.local/confirmed',
  webhookError: 'alerts.flotilla.local/webhook-error',
  heartbeatError: 'alerts.flotilla.local/heartbeat-error',
} as const;

/** A restore sets this on the Secret with the URLs. While it is set, the heartbeat URL is not called. */
export const unconfirmedHeartbeatAnnotation = 'alerts.flotilla.local/heartbeat-unconfirmed';
