import { choice, type Decoded, integer, Message, many, method, one, text, texts } from '@flotilla/protobuf/grpc';

const claims = new Message({ claims: many(1, new Message({ namespace: text(1), uid: text(2), name: text(3) })) });
const device = new Message({ requests: texts(1), pool: text(2), device: text(3), cdiNames: texts(4), shareId: text(5) });
// A protobuf map is a list of entries, each with its key in field 1 and its value in field 2.
const prepared = new Message({
  claims: many(1, new Message({ uid: text(1), result: one(2, new Message({ devices: many(1, device), error: text(2) })) })),
});
const unprepared = new Message({
  claims: many(1, new Message({ uid: text(1), result: one(2, new Message({ error: text(1) })) })),
});

/** A device as its driver has prepared it. `requests` is empty if it belongs to all requests of the claim. */
export type PreparedDevice = Decoded<typeof device>;

function draService(version: string) {
  const path = `/k8s.io.kubelet.pkg.apis.dra.${version}.DRAPlugin`;
  return {
    prepare: method(`${path}/NodePrepareResources`, claims, prepared),
    unprepare: method(`${path}/NodeUnprepareResources`, claims, unprepared),
  };
}

export type DraService = ReturnType<typeof draService>;

/** Served by a DRA driver, by the name under which it lists the service when it registers. */
export const draServices: ReadonlyMap<string, DraService> = new Map(
  ['v1', 'v1beta1'].map((version) => [`${version}.DRAPlugin`, draService(version)]),
);

const health = new Message({
  id: one(1, new Message({ pool: text(1), device: text(2) })),
  health: choice(2, ['Unknown', 'Healthy', 'Unhealthy']),
  timeoutSeconds: integer(4),
  message: text(5),
});

/** Optional for a driver. */
export const watchHealth = method(
  '/v1alpha1.DRAResourceHealth/NodeWatchResources',
  new Message({}),
  new Message({ devices: many(1, health) }),
);
