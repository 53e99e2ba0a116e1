/** File names in the PKI directory, without `.crt` and `.key`. */
export const certificateNames = {
  ca: 'ca',
  storeCa: 'store-ca',
  apiserver: (host: string) => `apiserver-${host}`,
  apiserverStoreClient: 'apiserver-store-client',
  apiserverKubeletClient: 'apiserver-kubelet-client',
  store: (host: string) => `store-${host}`,
  storePeer: (host: string) => `store-peer-${host}`,
  storeClient: 'store-client',
  scheduler: (host: string) => `scheduler-${host}`,
  controllerManager: (host: string) => `controller-manager-${host}`,
  kubelet: (host: string) => `kubelet-${host}`,
  healthClient: 'health-client',
  /** The front-proxy CA, and the client certificate that API servers present to extension API servers. */
  frontProxyCa: 'front-proxy-ca',
  frontProxyClient: 'front-proxy-client',
  metrics: 'metrics-server',
  metricsClient: 'metrics-client',
  gateway: 'gateway',
  /** The CA for the control API between the process supervisors of a Docker Compose cluster. */
  supervisorCa: 'supervisor-ca',
  supervisor: (host: string) => `supervisor-${host}`,
  supervisorClient: 'supervisor-client',
} as const;

/** kubeconfig file names in the PKI directory. */
export const kubeconfigNames = {
  admin: 'admin.conf',
  /** The administrator's kubeconfig for a machine that reaches the API under another URL. */
  adminExternal: 'admin-external.conf',
  scheduler: 'scheduler.conf',
  controllerManager: 'controller-manager.conf',
  cloudControllerManager: 'cloud-controller-manager.conf',
  dns: 'dns.conf',
  metrics: 'metrics.conf',
  gateway: 'gateway.conf',
  dashboard: 'dashboard.conf',
  portForwarder: 'port-forwarder.conf',
  kubelet: (host: string) => `kubelet-${host}.conf`,
  nodeGateway: (host: string) => `gateway-${host}.conf`,
  proxy: (host: string) => `proxy-${host}.conf`,
} as const;

/** Other files in the PKI directory that all control planes share. */
export const keyFileNames = {
  encryptionConfig: 'encryption-config.yaml',
  virtualIp: 'virtual-ip.key',
  /** The new CAs and service account key, from the start of a rotation until it is finished. */
  rotation: 'rotation.json',
  /** The service account keys that rotations have replaced, newest first. They only decrypt backup schedules. */
  previousSigningKeys: 'sa-previous.json',
  /** The certificate that a CA got from its predecessor. */
  crossCertificate: (ca: string) => `${ca}-cross.pem`,
} as const;

/** The administrator's kubeconfig for programs on this machine. */
export function adminKubeconfigName({ adminUrl }: { readonly adminUrl?: string }): string {
  return adminUrl === undefined ? kubeconfigNames.admin : kubeconfigNames.adminExternal;
}
