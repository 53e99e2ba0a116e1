/** The ConfigMap in every namespace that holds the cluster's CA. The controller manager publishes it, and pods mount it. */
export const rootCaConfigMapName = 'kube-root-ca.crt';
