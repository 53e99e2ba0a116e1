import { choice, integer, Message, one, text, textMap, texts } from '@flotilla/protobuf/grpc';

// Messages of CRI `runtime.v1` (k8s.io/cri-api, api.proto), with the fields that this kubelet uses.

export const emptyMessage = new Message({});
export const number64 = new Message({ value: integer(1) });
export const idMapping = new Message({ hostId: integer(1), containerId: integer(2), length: integer(3) });
const userNamespace = new Message({ mode: namespaceMode(1), uids: one(2, idMapping), gids: one(3, idMapping) });

function namespaceMode(number: number) {
  return choice(number, ['POD', 'CONTAINER', 'NODE', 'TARGET']);
}

export const namespaceOption = new Message({
  network: namespaceMode(1),
  pid: namespaceMode(2),
  ipc: namespaceMode(3),
  targetId: text(4),
  userNamespace: one(5, userNamespace),
});

export const securityProfile = new Message({
  profileType: choice(1, ['RuntimeDefault', 'Unconfined', 'Localhost']),
  localhostRef: text(2),
});

export const seLinuxOption = new Message({ user: text(1), role: text(2), type: text(3), level: text(4) });

export const imageSpec = new Message({ image: text(1), annotations: textMap(2), userSpecifiedImage: text(18) });

export const linuxResources = new Message({
  cpuPeriod: integer(1),
  cpuQuota: integer(2),
  cpuShares: integer(3),
  memoryLimitInBytes: integer(4),
  oomScoreAdj: integer(5),
  unified: textMap(9),
  memorySwapLimitInBytes: integer(10),
});

export const dnsConfig = new Message({ servers: texts(1), searches: texts(2), options: texts(3) });
