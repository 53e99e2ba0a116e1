/**
 * etcd's messages as the gRPC library decodes them. Field names are those of `etcd.proto`, bytes
 * are Buffers, fields with default values are omitted, enums are numbers, and 64-bit integers are
 * split into two 32-bit halves.
 */
export interface Long {
  readonly high: number;
  readonly low: number;
}

/** A request message for etcd, with the field names of `etcd.proto`. 64-bit integers are numbers or decimal strings. */
export type Message = Readonly<Record<string, unknown>>;

export interface WireHeader {
  readonly cluster_id?: Long;
  readonly member_id?: Long;
  readonly revision?: Long;
}

export interface WireKeyValue {
  readonly key?: Uint8Array;
  readonly value?: Uint8Array;
  readonly create_revision?: Long;
  readonly mod_revision?: Long;
  readonly version?: Long;
  readonly lease?: Long;
}

export interface WireRangeResponse {
  readonly header?: WireHeader;
  readonly kvs?: readonly WireKeyValue[];
  readonly more?: boolean;
  readonly count?: Long;
}

export interface WirePutResponse {
  readonly header?: WireHeader;
  readonly prev_kv?: WireKeyValue;
}

export interface WireDeleteRangeResponse {
  readonly header?: WireHeader;
  readonly deleted?: Long;
  readonly prev_kvs?: readonly WireKeyValue[];
}

export interface WireResponseOp {
  readonly response_range?: WireRangeResponse;
  readonly response_put?: WirePutResponse;
  readonly response_delete_range?: WireDeleteRangeResponse;
  readonly response_txn?: WireTxnResponse;
}

export interface WireTxnResponse {
  readonly header?: WireHeader;
  readonly succeeded?: boolean;
  readonly responses?: readonly WireResponseOp[];
}

export interface WireEvent {
  /** 0 or absent: put. 1: delete. */
  readonly type?: number;
  readonly kv?: WireKeyValue;
  readonly prev_kv?: WireKeyValue;
}

export interface WireWatchResponse {
  readonly header?: WireHeader;
  readonly created?: boolean;
  readonly canceled?: boolean;
  readonly compact_revision?: Long;
  readonly cancel_reason?: string;
  readonly events?: readonly WireEvent[];
}

export interface WireLeaseResponse {
  readonly ID?: Long;
  readonly TTL?: Long;
}

export interface WireAuthenticateResponse {
  readonly token?: string;
}

export interface WireStatusResponse {
  readonly header?: WireHeader;
  readonly version?: string;
  readonly dbSize?: Long;
  readonly leader?: Long;
  readonly raftIndex?: Long;
  readonly raftTerm?: Long;
  readonly raftAppliedIndex?: Long;
}

/** Converts a revision, count or size. Exact below 2^53. */
export function numberOf(value: Long | undefined): number {
  return value === undefined ? 0 : value.high * 2 ** 32 + (value.low >>> 0);
}

/** Converts an ID to an unsigned 64-bit integer. */
export function idOf(value: Long | undefined): bigint {
  return value === undefined ? 0n : (BigInt(value.high >>> 0) << 32n) | BigInt(value.low >>> 0);
}
