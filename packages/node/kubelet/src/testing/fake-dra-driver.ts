import { EventEmitter, on } from 'node:events';
import type { TestContext } from 'node:test';
import { type DeviceRequestAllocationResult, kinds, type Pod } from '@flotilla/api';
import { defined } from '@flotilla/base';
import type { FakeCluster } from '@flotilla/client/testing';
import { TestService } from '@flotilla/protobuf/grpc-testing';
import { draServices, watchHealth } from '../devices/dra/protocol.js';

export const driverName = 'dra.example';

/** A DRA driver that prepares the devices in a claim's allocation. */
export class FakeDraDriver {
  readonly service = new TestService();
  /** Such as `prepare NAME`. */
  readonly calls: string[] = [];
  /** The result of every call, unless it is empty. */
  error = '';
  hasCdi = true;
  readonly #reports = new EventEmitter();

  constructor(t: TestContext, { storage }: FakeCluster, version = 'v1') {
    const { prepare, unprepare } = defined(draServices.get(`${version}.DRAPlugin`), 'the version is supported');
    const reports = this.#reports;
    const record = (call: string, claims: readonly { readonly name: string }[]) =>
      this.calls.push(`${call} ${claims.map(({ name }) => name)}`);
    const devicesOf = (name: string) =>
      storage
        .find(kinds.resourceClaims, 'default', name)
        ?.status?.allocation?.devices?.results?.map(({ request, pool, device }) => ({
          requests: [request],
          pool,
          device,
          cdiNames: this.hasCdi ? [`${driverName}/gpu=${device}`] : [],
        }));
    this.service
      .on(prepare, ({ claims }) => {
        record('prepare', claims);
        return { claims: claims.map(({ uid, name }) => ({ uid, result: { error: this.error, devices: devicesOf(name) } })) };
      })
      .on(unprepare, ({ claims }) => {
        record('unprepare', claims);
        return { claims: claims.map(({ uid }) => ({ uid, result: { error: this.error } })) };
      })
      .onStream(watchHealth, async function* () {
        for await (const [report] of on(reports, 'report')) yield report;
      });
    t.after(() => this.service.close());
  }

  /** @returns whether the kubelet is listening */
  report(device: string, health: 'Healthy' | 'Unhealthy', message = ''): boolean {
    return this.#reports.emit('report', { devices: [{ id: { pool: 'p', device }, health, message }] });
  }
}

/** Stores a claim that is reserved for the pods. A device's request has the device's name. */
export function putClaim(
  { storage }: FakeCluster,
  name: string,
  pods: readonly Pod[],
  devices: readonly string[],
  more: Partial<DeviceRequestAllocationResult> = {},
): void {
  const results = devices.map((device) => ({ request: device, driver: driverName, pool: 'p', device, ...more }));
  const reservedFor = pods.map(({ metadata: { name: podName = '', uid = '' } }) => ({ resource: 'pods', name: podName, uid }));
  const status = { allocation: { devices: { results } }, reservedFor };
  const metadata = { name, namespace: 'default' };
  storage.put(kinds.resourceClaims, { apiVersion: 'resource.k8s.io/v1', kind: 'ResourceClaim', metadata, spec: {}, status });
}
