import { bytes, type Field, type Fields, integer, Message, type Method, text } from '@flotilla/protobuf/grpc';

/** The annotations map, kept as raw protobuf entries so that the plugin gets them back verbatim. */
const annotations = (number: number): Field<readonly Buffer[]> => ({
  number,
  absent: () => [],
  write: (writer, entries) => {
    for (const entry of entries) writer.bytes(number, entry);
  },
  read: (reader, before) => [...before, reader.bytes()],
});

function method<Q extends Fields, A extends Fields>(name: string, request: Message<Q>, response: Message<A>): Method<Q, A> {
  return { path: `/v2.KeyManagementService/${name}`, request, response };
}

/** The gRPC service of a KMS v2 plugin (KEP-3299). */
export const kmsService = {
  status: method('Status', new Message({}), new Message({ version: text(1), healthz: text(2), keyId: text(3) })),
  encrypt: method(
    'Encrypt',
    new Message({ plaintext: bytes(1), uid: text(2) }),
    new Message({ ciphertext: bytes(1), keyId: text(2), annotations: annotations(3) }),
  ),
  decrypt: method(
    'Decrypt',
    new Message({ ciphertext: bytes(1), uid: text(2), keyId: text(3), annotations: annotations(4) }),
    new Message({ plaintext: bytes(1) }),
  ),
};

/** The stored form of each value: Kubernetes' `EncryptedObject`. */
export const encryptedObject = new Message({
  data: bytes(1),
  keyId: text(2),
  source: bytes(3),
  annotations: annotations(4),
  sourceType: integer(5),
});
