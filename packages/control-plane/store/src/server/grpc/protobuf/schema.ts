/** The scalar types that etcd's messages use. */
export const scalarTypes = ['bool', 'string', 'bytes', 'int32', 'uint32', 'int64', 'uint64'] as const;
type ScalarType = (typeof scalarTypes)[number];

export type FieldType =
  | { readonly kind: ScalarType }
  | { readonly kind: 'enum'; readonly values: ReadonlyMap<string, number> }
  | { readonly kind: 'message'; readonly message: MessageType };

export interface Field {
  readonly number: number;
  readonly name: string;
  readonly type: FieldType;
  readonly repeated: boolean;
  /**
   * Names of the other fields in the same `oneof`; undefined outside one. A oneof field is encoded
   * even at its default value.
   */
  readonly alternatives: readonly string[] | undefined;
}

export interface MessageType {
  /** The full name, e.g. `etcdserverpb.PutRequest`. */
  readonly name: string;
  /** The message's fields, sorted by field number. */
  readonly fields: readonly Field[];
  /** The message's fields in a sparse array, indexed by field number. */
  readonly byNumber: readonly (Field | undefined)[];
}

export interface MethodType {
  readonly request: MessageType;
  readonly response: MessageType;
}

export interface Schema {
  /** The message types, keyed by full name, such as `etcdserverpb.PutRequest`. */
  readonly messages: ReadonlyMap<string, MessageType>;
  /** The RPC methods, keyed by full name in the form `package.Service/Method`. */
  readonly methods: ReadonlyMap<string, MethodType>;
}
