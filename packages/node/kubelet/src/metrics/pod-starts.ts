import type { Pod } from '@flotilla/api';
import type { Metrics } from '@flotilla/process';
import { Counter } from 'prom-client';

/** The result of a sync that tried to create a pod's sandbox. */
type PodStartOutcome = 'started' | 'sandbox failed' | 'container failed';

export type CountPodStart = (pod: Pod, outcome: PodStartOutcome) => void;

/** Registers the counters of pod starts under Kubernetes' names. */
export function podStartCounter({ registry }: Pick<Metrics, 'registry'>): CountPodStart {
  const counter = (name: string, help: string) => new Counter({ name, help, registers: [registry] });
  const starts = counter('kubelet_started_pods_total', 'Attempts to create a pod sandbox.');
  const errors = counter('kubelet_started_pods_errors_total', 'Failed attempts to create a pod sandbox.');
  const userNamespaceStarts = counter('kubelet_started_user_namespaced_pods_total', 'Starts of pods with hostUsers: false.');
  const userNamespaceErrors = counter(
    'kubelet_started_user_namespaced_pods_errors_total',
    'Starts of pods with hostUsers: false in which the sandbox or a container failed.',
  );
  return (pod, outcome) => {
    starts.inc();
    if (outcome === 'sandbox failed') errors.inc();
    if (pod.spec.hostUsers !== false) return;
    userNamespaceStarts.inc();
    if (outcome !== 'started') userNamespaceErrors.inc();
  };
}
