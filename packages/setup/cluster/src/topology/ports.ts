/** The TCP ports on which components listen, on every kind of cluster. */
export const componentPorts = {
  storeClient: 2_379,
  storePeer: 2_380,
  storeMetrics: 2_381,
  gatewayHttp: 10_080,
  gatewayHttps: 10_443,
  kubelet: 10_250,
  proxy: 10_256,
  controllerManager: 10_257,
  scheduler: 10_259,
} as const;
