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

/** Storage objects from the informer caches, and the writes that bind a claim to a volume. */
export interface Storage {
  claim(namespace: string, name: string): Claim | undefined;
  volume(name: string): Volume | undefined;
  volumes(): readonly Volume[];
  storageClass(name: string): Persisted<StorageClass> | undefined;
  csiNode(name: string): Persisted<CSINode> | undefined;
  attachments(nodeName: string): readonly VolumeAttachment[];
  csiDriver(name: string): Persisted<CSIDriver> | undefined;
  /** The capacity that CSI drivers report, by storage class and topology. */
  capacities(): readonly CSIStorageCapacity[];
  /**
   * Pre-binds a volume to a claim; the volume binder completes the binding.
   * @throws StatusError Conflict if the volume was modified concurrently
   */
  reserve(volume: Volume, claim: Claim, signal: AbortSignal): Promise<void>;
  /** Requests a volume on a node from the provisioner of the claim's StorageClass. */
  request(claim: Claim, nodeName: string, signal: AbortSignal): Promise<void>;
  /** Resolves the next time that a storage object, such as a claim or a volume, changes. */
  changed(signal: AbortSignal): Promise<void>;
}
