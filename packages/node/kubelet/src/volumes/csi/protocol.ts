import { choice, flag, integer, Message, many, method, one, text, textMap, texts } from '@flotilla/protobuf/grpc';

const nothing = new Message({});

/**
 * `pluginregistration.v1`: the service that a plugin serves on its socket in `plugins_registry/`.
 */
export const registration = {
  getInfo: method(
    '/pluginregistration.Registration/GetInfo',
    nothing,
    new Message({ type: text(1), name: text(2), endpoint: text(3), supportedVersions: texts(4) }),
  ),
  notifyRegistrationStatus: method(
    '/pluginregistration.Registration/NotifyRegistrationStatus',
    new Message({ pluginRegistered: flag(1), error: text(2) }),
    nothing,
  ),
};

const accessModes = [
  'UNKNOWN',
  'SINGLE_NODE_WRITER',
  'SINGLE_NODE_READER_ONLY',
  'MULTI_NODE_READER_ONLY',
  'MULTI_NODE_SINGLE_WRITER',
  'MULTI_NODE_MULTI_WRITER',
  'SINGLE_NODE_SINGLE_WRITER',
  'SINGLE_NODE_MULTI_WRITER',
] as const;

export type AccessMode = (typeof accessModes)[number];

const volumeCapability = new Message({
  block: one(1, nothing),
  mount: one(2, new Message({ fsType: text(1), mountFlags: texts(2), volumeMountGroup: text(3) })),
  accessMode: one(3, new Message({ mode: choice(1, accessModes) })),
});

const nodeCapabilities = [
  'UNKNOWN',
  'STAGE_UNSTAGE_VOLUME',
  'GET_VOLUME_STATS',
  'EXPAND_VOLUME',
  'VOLUME_CONDITION',
  'SINGLE_NODE_MULTI_WRITER',
  'VOLUME_MOUNT_GROUP',
] as const;

export type NodeCapability = (typeof nodeCapabilities)[number];

const usage = new Message({
  available: integer(1),
  total: integer(2),
  used: integer(3),
  unit: choice(4, ['UNKNOWN', 'BYTES', 'INODES']),
});

/** The methods of `csi.v1.Node` that the kubelet calls. */
export const node = {
  getInfo: method(
    '/csi.v1.Node/NodeGetInfo',
    nothing,
    new Message({
      nodeId: text(1),
      maxVolumesPerNode: integer(2),
      accessibleTopology: one(3, new Message({ segments: textMap(1) })),
    }),
  ),
  getCapabilities: method(
    '/csi.v1.Node/NodeGetCapabilities',
    nothing,
    new Message({
      capabilities: many(1, new Message({ rpc: one(1, new Message({ type: choice(1, nodeCapabilities) })) })),
    }),
  ),
  stageVolume: method(
    '/csi.v1.Node/NodeStageVolume',
    new Message({
      volumeId: text(1),
      publishContext: textMap(2),
      stagingTargetPath: text(3),
      volumeCapability: one(4, volumeCapability),
      secrets: textMap(5),
      volumeContext: textMap(6),
    }),
    nothing,
  ),
  unstageVolume: method(
    '/csi.v1.Node/NodeUnstageVolume',
    new Message({ volumeId: text(1), stagingTargetPath: text(2) }),
    nothing,
  ),
  publishVolume: method(
    '/csi.v1.Node/NodePublishVolume',
    new Message({
      volumeId: text(1),
      publishContext: textMap(2),
      stagingTargetPath: text(3),
      targetPath: text(4),
      volumeCapability: one(5, volumeCapability),
      readonly: flag(6),
      secrets: textMap(7),
      volumeContext: textMap(8),
    }),
    nothing,
  ),
  unpublishVolume: method('/csi.v1.Node/NodeUnpublishVolume', new Message({ volumeId: text(1), targetPath: text(2) }), nothing),
  expandVolume: method(
    '/csi.v1.Node/NodeExpandVolume',
    new Message({
      volumeId: text(1),
      volumePath: text(2),
      capacityRange: one(3, new Message({ requiredBytes: integer(1) })),
      stagingTargetPath: text(4),
      volumeCapability: one(5, volumeCapability),
      secrets: textMap(6),
    }),
    new Message({ capacityBytes: integer(1) }),
  ),
  getVolumeStats: method(
    '/csi.v1.Node/NodeGetVolumeStats',
    new Message({ volumeId: text(1), volumePath: text(2), stagingTargetPath: text(3) }),
    new Message({ usage: many(1, usage) }),
  ),
};
