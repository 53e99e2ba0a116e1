import { type Decoded, flag, integer, Message, many, method, one, text, textMap, texts } from '@flotilla/protobuf/grpc';

const empty = new Message({});
const ids = new Message({ ids: texts(1) });
const topology = new Message({ nodes: many(1, new Message({ id: integer(1) })) });
const device = new Message({ id: text(1), health: text(2), topology: one(3, topology) });
const allocation = new Message({
  envs: textMap(1),
  mounts: many(2, new Message({ containerPath: text(1), hostPath: text(2), readOnly: flag(3) })),
  devices: many(3, new Message({ containerPath: text(1), hostPath: text(2), permissions: text(3) })),
  annotations: textMap(4),
  cdiDevices: many(5, new Message({ name: text(1) })),
});

export type Device = Decoded<typeof device>;
/** What a container needs to use its devices. */
export type Allocation = Decoded<typeof allocation>;

/** Served by the kubelet on `device-plugins/kubelet.sock`. */
export const register = method(
  '/v1beta1.Registration/Register',
  new Message({ version: text(1), endpoint: text(2), resource: text(3) }),
  empty,
);

/** Served by a device plugin. */
export const devicePlugin = {
  getOptions: method(
    '/v1beta1.DevicePlugin/GetDevicePluginOptions',
    empty,
    new Message({ needsPreStart: flag(1), hasPreferences: flag(2) }),
  ),
  listAndWatch: method('/v1beta1.DevicePlugin/ListAndWatch', empty, new Message({ devices: many(1, device) })),
  getPreferred: method(
    '/v1beta1.DevicePlugin/GetPreferredAllocation',
    new Message({ containers: many(1, new Message({ available: texts(1), required: texts(2), count: integer(3) })) }),
    new Message({ containers: many(1, ids) }),
  ),
  allocate: method(
    '/v1beta1.DevicePlugin/Allocate',
    new Message({ containers: many(1, ids) }),
    new Message({ containers: many(1, allocation) }),
  ),
  preStart: method('/v1beta1.DevicePlugin/PreStartContainer', ids, empty),
};

const devices = new Message({ resource: text(1), ids: texts(2), topology: one(3, topology) });
const claimedDevice = new Message({
  cdiDevices: many(1, new Message({ name: text(1) })),
  driver: text(2),
  pool: text(3),
  device: text(4),
  shareId: text(5),
});
const claim = new Message({ name: text(2), namespace: text(3), devices: many(4, claimedDevice) });
const pod = new Message({
  name: text(1),
  namespace: text(2),
  containers: many(3, new Message({ name: text(1), devices: many(2, devices), claims: many(5, claim) })),
});
const pods = new Message({ pods: many(1, pod) });

/** Served by the kubelet on `pod-resources/kubelet.sock`. */
export const podResourcesLister = {
  list: method('/v1.PodResourcesLister/List', empty, pods),
  listAlpha: method('/v1alpha1.PodResourcesLister/List', empty, pods),
  get: method(
    '/v1.PodResourcesLister/Get',
    new Message({ name: text(1), namespace: text(2) }),
    new Message({ pod: one(1, pod) }),
  ),
  getAllocatable: method('/v1.PodResourcesLister/GetAllocatableResources', empty, new Message({ devices: many(1, devices) })),
};
