/** The feature gates that the API server can disable. See `RuntimeConfig`. */
export const switchableGates: readonly string[] = [
  'AuthorizePodWebsocketUpgradeCreatePermission',
  'ConstrainedImpersonation',
  'InPlacePodVerticalScaling',
  'StrictIPCIDRValidation',
  'WatchList',
];
