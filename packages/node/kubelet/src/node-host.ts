import { isShuttingDown } from '@flotilla/system';
import { DeviceManager, type DeviceManagerOptions } from './devices/device-manager.js';
import { ArchivedLogs } from './logs/ended-logs.js';
import { PodLogs } from './logs/pod-logs.js';
import { readMachine, readMachineInfo } from './node/machine.js';
import { setOomScore } from './pods/substitute-oom-score.js';
import { withTerminationMessages } from './status/termination-messages.js';
import { openCsi } from './volumes/csi/open-csi.js';
import { VolumeManager, type VolumeManagerOptions } from './volumes/volume-manager.js';

/** The parts of the kubelet that use the machine's kernel and disks. A node with a fake runtime replaces them. */
export const realHost = {
  readMachine,
  readMachineInfo,
  isShuttingDown,
  setOomScore,
  withTerminationMessages,
  openCsi,
  openDevices: (options: DeviceManagerOptions) => new DeviceManager(options),
  openVolumes: (options: VolumeManagerOptions) => new VolumeManager(options),
  openPodLogs: (...args: ConstructorParameters<typeof PodLogs>) => new PodLogs(...args),
  openEndedLogs: (...args: ConstructorParameters<typeof ArchivedLogs>) => new ArchivedLogs(...args),
};

export type NodeHost = typeof realHost;
