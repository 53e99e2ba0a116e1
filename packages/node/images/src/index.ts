export { type BlobImage, listImageBlobs, manifestMediaType, openBlobImage, readDocumentBlob } from './blobs/blob-image.js';
export { BlobStore } from './blobs/blob-store.js';
export { parseSecretJson, runCredentialProgram } from './credentials/credential-program.js';
export type { Credentials } from './credentials/credentials.js';
export { dockerCredentials } from './credentials/docker-config.js';
export { credentialsFor, matchesImage } from './credentials/keyring.js';
export { digestOf } from './digest.js';
export { ArchiveBlobs } from './files/archive-blobs.js';
export { extractArchive } from './files/extract-archive.js';
export { openArchive } from './files/open-archive.js';
export {
  type CollectionPlan,
  type CollectionPolicy,
  type Disk,
  diskPressurePolicy,
  type ImageSelection,
  planCollection,
} from './garbage-collection/plan-collection.js';
export { describeLoaded, type ImageConfig, type StoredImage } from './image.js';
export { ImageError, type ImageErrorCode } from './image-error.js';
export type { LayerProgress } from './layer-progress.js';
export { decompress } from './layers/decompress.js';
export { unpackedSize } from './layers/unpack.js';
export { documentBytesMax } from './limits.js';
export type { NewImage, NewLayer } from './new-image.js';
export { blobImageArchive, imageArchive } from './own/image-archive.js';
export { ensureBuiltinImages, findBuiltinImage } from './own/own-images.js';
export { type LocalFile, type LocalImage, packLocalImage } from './own/pack-local-image.js';
export { parseReference, type Reference } from './reference.js';
export { serveConnect } from './registry/serve-connect.js';
export { type RegistryHostSettings, type RegistrySettings, readRegistryHosts } from './registry/settings.js';
export { type DiskUse, inSteps, type RequireRoom } from './room.js';
export type { RemovedImage } from './store/image-index.js';
export { ImageStore, type ImageStoreOptions, type PullOptions } from './store/image-store.js';
export { LoadRecords } from './store/load-records.js';
export { type PullIntent, PullRecords } from './store/pull-records.js';
export { ArchiveSender, archiveProtocol, type LoadResult, receiveArchive } from './transfer/archive-transfer.js';
