export { type BlobImage, listImageBlobs, manifestMediaType, openBlobImage, readDocumentBlob } from './blobs/blob-image.ts';
export { BlobStore } from './blobs/blob-store.ts';
export { parseSecretJson, runCredentialProgram } from './credentials/credential-program.ts';
export type { Credentials } from './credentials/credentials.ts';
export { dockerCredentials } from './credentials/docker-config.ts';
export { credentialsFor, matchesImage } from './credentials/keyring.ts';
export { digestOf, digestOfStream } from './digest.ts';
export { ArchiveBlobs } from './files/archive-blobs.ts';
export { extractArchive } from './files/extract-archive.ts';
export { openArchive } from './files/open-archive.ts';
export {
  type CollectionPlan,
  type CollectionPolicy,
  type Disk,
  diskPressurePolicy,
  type ImageSelection,
  planCollection,
} from './garbage-collection/plan-collection.ts';
export { describeLoaded, type ImageConfig, type StoredImage } from './image.ts';
export { ImageError, type ImageErrorCode } from './image-error.ts';
export type { LayerProgress } from './layer-progress.ts';
export { decompress } from './layers/decompress.ts';
export { tarEnd, tarHeaders, tarPadding } from './layers/tar-writer.ts';
export { unpackedSize } from './layers/unpack.ts';
export { documentBytesMax } from './limits.ts';
export type { NewImage, NewLayer } from './new-image.ts';
export { blobImageArchive, imageArchive } from './own/image-archive.ts';
export { ensureBuiltinImages, findBuiltinImage } from './own/own-images.ts';
export { type LocalFile, type LocalImage, packLocalImage } from './own/pack-local-image.ts';
export { parseReference, type Reference } from './reference.ts';
export { serveConnect } from './registry/serve-connect.ts';
export { type RegistryHostSettings, type RegistrySettings, readRegistryHosts } from './registry/settings.ts';
export { type DiskUse, inSteps, type RequireRoom } from './room.ts';
export type { RemovedImage } from './store/image-index.ts';
export { ImageStore, type ImageStoreOptions, type PullOptions } from './store/image-store.ts';
export { LoadRecords } from './store/load-records.ts';
export { type PullIntent, PullRecords } from './store/pull-records.ts';
export { unpackFiles } from './store/unpack-files.ts';
export { ArchiveSender, archiveProtocol, type LoadResult, receiveArchive } from './transfer/archive-transfer.ts';
