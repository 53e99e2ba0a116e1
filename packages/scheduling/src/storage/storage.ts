import type {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  Persisted,
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
  VolumeAttachment,
} from '@flotilla/api';

type Claim = Persisted<PersistentVolumeClaim>;
type Volume = Persisted<PersistentVolume>;

/** Claims, volumes and classes as the informers have them, and the writes that give a claim its volume. */
export interface Storage {
  claim(namespace: string, name: string): Claim | undefined;
  volume(name: string): Volume | undefined;
  volumes(): readonly Volume[];
  storageClass(name: string): Persisted<StorageClass> | undefined;
  /** What CSI drivers say of a node. */
  csiNode(name: string): Persisted<CSINode> | undefined;
  attachments(nodeName: string): readonly VolumeAttachment[];
  csiDriver(name: string): Persisted<CSIDriver> | undefined;
  /** How much room drivers say they have, by class and place. */
  capacities(): readonly CSIStorageCapacity[];
  /** Sets a volume aside for a claim; the volume binder does the rest. @throws StatusError Conflict when somebody was faster */
  reserve(volume: Volume, claim: Claim, signal: AbortSignal): Promise<void>;
  /** Requests a volume on a node from the provisioner of the claim's StorageClass. */
  request(claim: Claim, nodeName: string, signal: AbortSignal): Promise<void>;
  /** Resolves at the next change of any of these objects. */
  changed(signal: AbortSignal): Promise<void>;
}
