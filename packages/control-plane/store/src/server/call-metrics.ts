import type { Metrics } from '@flotilla/process';
import { statusCodes } from '@flotilla/protobuf/grpc-wire';
import { Counter } from 'prom-client';

export type CallType = 'unary' | 'server_stream' | 'bidi_stream';

/**
 * Counters of one RPC method. They are plain numbers, for speed; labels are built at scrape time.
 */
export class CallCounts {
  readonly service: string;
  readonly method: string;
  readonly type: CallType;
  started = 0;
  received = 0;
  sent = 0;
  /** Completed calls, indexed by gRPC status code. */
  readonly handled: number[] = statusCodes.map(() => 0);

  /** @param name the full gRPC method name, in the form `package.Service/Method` */
  constructor(name: string, type: CallType) {
    const [service = '', method = ''] = name.split('/');
    this.service = service;
    this.method = method;
    this.type = type;
  }

  ended(code: number): void {
    this.handled[code] = (this.handled[code] ?? 0) + 1;
  }
}

/** RPC metrics for the gRPC server and the JSON gateway, under go-grpc-prometheus's names. */
export class CallMetrics {
  readonly #calls = new Map<string, CallCounts>();

  constructor(metrics: Metrics) {
    const each = () => this.#calls.values();
    const labels = ['grpc_type', 'grpc_service', 'grpc_method'];
    const counter = (name: string, help: string, read: (counts: CallCounts) => number) =>
      new Counter({
        name,
        help,
        labelNames: labels,
        registers: [metrics.registry],
        collect() {
          this.reset();
          for (const counts of each()) this.inc(labelsOf(counts), read(counts));
        },
      });
    counter('grpc_server_started_total', 'gRPC calls that have begun.', ({ started }) => started);
    counter('grpc_server_msg_received_total', 'Incoming gRPC messages.', (c) => c.received);
    counter('grpc_server_msg_sent_total', 'Outgoing gRPC messages.', ({ sent }) => sent);

    new Counter({
      name: 'grpc_server_handled_total',
      help: 'gRPC calls that have ended, by status code.',
      labelNames: [...labels, 'grpc_code'],
      registers: [metrics.registry],
      collect() {
        this.reset();
        for (const counts of each()) {
          for (const [code, handled] of counts.handled.entries()) {
            this.inc({ ...labelsOf(counts), grpc_code: statusCodes[code] ?? 'Unknown' }, handled);
          }
        }
      },
    });

    new Counter({
      name: 'etcd_server_client_requests_total',
      help: 'Calls from clients, by their API version.',
      labelNames: ['type'],
      registers: [metrics.registry],
      collect() {
        this.reset();
        for (const { type, started } of each()) this.inc({ type: type === 'unary' ? 'unary' : 'stream' }, started);
      },
    });
  }

  /** Returns the number of in-flight calls of a method. */
  inFlight(name: string): number {
    const counts = this.#calls.get(name);
    return counts === undefined ? 0 : counts.started - counts.handled.reduce((sum, handled) => sum + handled, 0);
  }

  /** Returns the counters of an RPC method, creating them on first use. The gRPC server and the JSON gateway share them. */
  of(name: string, type: CallType): CallCounts {
    let counts = this.#calls.get(name);
    if (counts === undefined) {
      counts = new CallCounts(name, type);
      this.#calls.set(name, counts);
    }
    return counts;
  }
}

function labelsOf({ type, service, method }: CallCounts) {
  return { grpc_type: type, grpc_service: service, grpc_method: method };
}
