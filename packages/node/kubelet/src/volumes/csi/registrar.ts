import { type FSWatcher, watch } from 'node:fs';
import { mkdir, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type Cancel, type Clock, errorMessage, ignoreCodes, type Logger } from '@flotilla/base';
import { GrpcClient } from '@flotilla/protobuf/grpc';
import { pluginFirstRetryMs, pluginRegistrationTimeoutMs, pluginRescanMs } from '../../limits.js';
import type { AllocatableUpdater } from './allocatable-updater.js';
import { CsiDriver, type CsiDrivers } from './drivers.js';
import type { NodeDrivers } from './node-drivers.js';
import { node, registration } from './protocol.js';

export interface RegistrarOptions {
  /** The kubelet's root directory. Plugins create their sockets in its `plugins_registry` subdirectory. */
  readonly rootDir: string;
  readonly drivers: CsiDrivers;
  readonly nodeDrivers: Pick<NodeDrivers, 'add' | 'remove'>;
  readonly updater: Pick<AllocatableUpdater, 'follow'>;
  /** `connect` returns a function that disconnects the plugin. */
  readonly devicePlugins?:
    | { connect(name: string, endpoint: string, versions: readonly string[], type: string): Promise<Cancel> }
    | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

interface Registered {
  /** Undefined for a device plugin or a DRA driver. */
  readonly driver?: CsiDriver;
  /** The socket's inode and ctime. They change when a plugin restarts on the same path. */
  readonly socket: string;
  readonly stopUpdates: Cancel;
}

/**
 * Watches the plugin registry directory. Registers a CSI driver, device plugin or DRA driver when its socket appears, notifies
 * it of the result, and unregisters it when the socket disappears.
 */
export class Registrar {
  readonly #options: RegistrarOptions;
  readonly #registryDir: string;
  readonly #registered = new Map<string, Registered>();
  readonly #refused = new Map<string, string>();
  #watcher: FSWatcher | undefined;
  #cancel: Cancel | undefined;
  #looking: Promise<void> | undefined;
  #again = false;
  #closed = false;

  constructor(options: RegistrarOptions) {
    this.#options = options;
    this.#registryDir = join(options.rootDir, 'plugins_registry');
  }

  /** Scans `plugins_registry` for plugin sockets now, on every change and periodically. */
  async start(): Promise<void> {
    const { log } = this.#options;
    await mkdir(this.#registryDir, { recursive: true, mode: 0o755 });
    if (this.#closed) return;
    this.#watcher = watch(this.#registryDir, () => void this.look());
    this.#watcher.on('error', (error) => log.warn({ err: error }, 'failed to watch the plugin registry; relying on polling'));
    await this.look();
  }

  close(): void {
    this.#closed = true;
    for (const { stopUpdates } of this.#registered.values()) stopUpdates();
    this.#watcher?.close();
    this.#cancel?.();
  }

  /** Scans `plugins_registry` for added and removed sockets. Scans never overlap: a call during a scan queues another. */
  look(): Promise<void> {
    this.#again = true;
    this.#looking ??= this.#lookWhileNeeded().finally(() => {
      this.#looking = undefined;
    });
    return this.#looking;
  }

  async #lookWhileNeeded(): Promise<void> {
    const refusedBefore = new Set(this.#refused.keys());
    while (this.#again && !this.#closed) {
      this.#again = false;
      this.#cancel?.();
      const sockets = await socketsIn(this.#registryDir).catch((error: unknown) => {
        this.#options.log.warn({ err: error }, 'failed to read the plugin registry');
        return undefined;
      });
      if (sockets === undefined) break;
      for (const [path, known] of this.#registered) if (sockets.get(path) !== known.socket) await this.#forget(path, known);
      for (const path of this.#refused.keys()) if (!sockets.has(path)) this.#refused.delete(path);
      for (const [path, socket] of sockets) if (!this.#registered.has(path)) await this.#register(path, socket);
    }
    const pauseMs = [...this.#refused.keys()].some((path) => !refusedBefore.has(path)) ? pluginFirstRetryMs : pluginRescanMs;
    if (!this.#closed) this.#cancel = this.#options.clock.after(pauseMs, () => void this.look());
  }

  async #register(path: string, socket: string): Promise<void> {
    const { rootDir, drivers, nodeDrivers, updater, devicePlugins, log } = this.#options;
    const plugin = new GrpcClient({ socketPath: path });
    const call = { timeoutMs: pluginRegistrationTimeoutMs };
    let driver: CsiDriver | undefined;
    try {
      const info = await plugin.call(registration.getInfo, {}, call);
      const endpoint = info.endpoint === '' ? path : info.endpoint;
      if (['DevicePlugin', 'DRAPlugin'].includes(info.type) && devicePlugins !== undefined) {
        this.#registered.set(path, {
          socket,
          stopUpdates: await devicePlugins.connect(info.name, endpoint, info.supportedVersions, info.type),
        });
      } else {
        if (info.type !== 'CSIPlugin') throw new Error(`plugins of type ${info.type} are not supported`);
        if (!info.supportedVersions.some((version) => /^v?1\./.test(version)))
          throw new Error(`the driver supports CSI ${info.supportedVersions.join(', ')}, but 1.x is required`);
        driver = new CsiDriver({ name: info.name, endpoint, rootDir });
        await nodeDrivers.add(info.name, await driver.call(node.getInfo, {}));
        drivers.set(driver);
        this.#registered.set(path, { driver, socket, stopUpdates: this.#closed ? () => {} : updater.follow(info.name) });
        log.info({ driver: info.name, endpoint: info.endpoint }, 'CSI driver registered');
      }
      this.#refused.delete(path);
      await plugin.call(registration.notifyRegistrationStatus, { pluginRegistered: true }, call);
    } catch (error) {
      const message = errorMessage(error);
      if (this.#refused.get(path) !== message) log.warn({ socket: path, error: message }, 'failed to register a plugin');
      this.#refused.set(path, message);
      if (this.#registered.has(path)) return; // Keep the driver if it was registered and only NotifyRegistrationStatus failed.
      driver?.close();
      await plugin
        .call(registration.notifyRegistrationStatus, { error: message }, call)
        .catch((cause: unknown) =>
          log.debug({ socket: path, error: errorMessage(cause) }, 'failed to notify a plugin of its rejection'),
        );
    } finally {
      plugin.close();
    }
  }

  async #forget(path: string, { driver, stopUpdates }: Registered): Promise<void> {
    const { drivers, nodeDrivers, log } = this.#options;
    this.#registered.delete(path);
    stopUpdates();
    if (driver === undefined) return;
    drivers.delete(driver);
    log.info({ driver: driver.name }, 'CSI driver unregistered');
    // As in Kubernetes, remove the driver from the CSINode even if it is only restarting. It then registers
    // again shortly after.
    await nodeDrivers.remove(driver.name).catch((error) => log.warn({ err: error }, 'failed to update the CSINode'));
  }
}

/** @returns each socket's inode and ctime by path, to detect recreated sockets */
async function socketsIn(folder: string): Promise<ReadonlyMap<string, string>> {
  const sockets = new Map<string, string>();
  for (const name of (await readdir(folder).catch(ignoreCodes('ENOENT'))) ?? []) {
    const path = join(folder, name);
    const entry = await stat(path).catch(ignoreCodes('ENOENT', 'ELOOP', 'ENOTDIR', 'EACCES'));
    if (entry?.isSocket() === true && !name.startsWith('.')) sockets.set(path, `${entry.ino}/${entry.ctimeMs}`);
  }
  return sockets;
}
