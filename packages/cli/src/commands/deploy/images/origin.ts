/**
 * Decides whether an engine built an image. Only Docker's newest versions record that, so the other rules infer it.
 * In doubt an image counts as not built: the plan then says so, whereas a stale copy would silently replace a registry's image.
 */

import { imageRepository, qualifiedImageName } from '@flotilla/api';
import { digestOf } from '@flotilla/images';
import type { Inspection } from './engines.js';

/** A build tags its image within this time of its last step. A push and a pull would take longer. */
const tagDelayMsMax = 60_000;
/** An image that is this new and has seen no registry is a build, and not an old copy. */
const recentMsMax = 24 * 60 * 60_000;
/** The index of a build for two platforms has about 1,600 bytes. Those of Docker Hub's official images are larger. */
const builtIndexBytesMax = 2_000;

/** Popular official images. A copy that was loaded from a file and then tagged looks like a cached build, except for its name. */
const officialImages = new Set(
  `adminer almalinux alpine amazonlinux bash busybox caddy cassandra centos clickhouse consul couchdb debian docker drupal
  eclipse-mosquitto eclipse-temurin elasticsearch fedora fluentd ghost golang haproxy hello-world httpd influxdb kibana kong
  logstash mariadb matomo mediawiki memcached mongo mongo-express mysql nats neo4j nextcloud nginx node openjdk perl php
  phpmyadmin postgres python rabbitmq redis redmine registry rockylinux ruby rust solr sonarqube telegraf tomcat traefik ubuntu
  varnish vault wordpress zookeeper`.split(/\s+/),
);

const library = 'docker.io/library/';

function repositoryOf(reference: string): string {
  return imageRepository(qualifiedImageName(reference));
}

export function isOfficialImage(reference: string): boolean {
  const repository = repositoryOf(reference);
  return repository.startsWith(library) && officialImages.has(repository.slice(library.length));
}

/** False for names such as `myapp` and `localhost/myapp`, to which a user cannot push. */
export function canBePushed(reference: string): boolean {
  const repository = repositoryOf(reference);
  return !repository.startsWith(library) && !repository.startsWith('localhost/');
}

/** In Docker's containerd image store, the ID is the digest of a manifest or index, and every image has `RepoDigests`. */
export function isInContainerdStore({ Id, RepoDigests }: Inspection): boolean {
  return (RepoDigests ?? []).some((name) => name.endsWith(`@${Id}`));
}

export function isBuiltLocally(reference: string, image: Inspection, nowMs: number): boolean {
  return !isOfficialImage(reference) && looksBuilt(reference, image, nowMs);
}

export function looksBuilt(reference: string, image: Inspection, nowMs: number): boolean {
  // No registry has such a name, so nothing can be shadowed.
  if (repositoryOf(reference).startsWith('localhost/')) return true;
  if (image.ManifestType !== undefined) return isBuiltByPodman(reference, image);

  const { Build = [], Pull = [] } = image.Identity ?? {};
  // Only the builder that preceded BuildKit records a parent.
  if (Build.length > 0 || image.Parent) return true;
  if (Pull.length > 0) return false;

  const createdMs = Date.parse(image.Created ?? '');
  const taggedMs = Date.parse(image.Metadata?.LastTagTime ?? '');
  if (Math.abs(taggedMs - createdMs) <= tagDelayMsMax) return true;

  // It may still be a build from the cache, which keeps its earlier creation time.
  const repositories = (image.RepoDigests ?? []).map(repositoryOf);
  if (isInContainerdStore(image)) {
    const hasRegistryName = repositories.some((name) => canBePushed(name) || isOfficialImage(name));
    return !hasRegistryName && (image.Descriptor?.size ?? 0) <= builtIndexBytesMax;
  }

  // The classic store records a digest on every pull or push.
  if (repositories.length > 0) return false;
  // `docker load` records no tag time, and neither do `buildx --load` and the BuildKit of Docker 20.10.
  return taggedMs > 0 || !canBePushed(reference) || nowMs - createdMs <= recentMsMax;
}

function isBuiltByPodman(reference: string, { RepoTags, Parent, Labels }: Inspection): boolean {
  // Podman adds localhost/ to the short name of a build, and a registry to that of a pull.
  if (RepoTags?.includes(qualifiedImageName(`localhost/${reference}`))) return true;
  // The parent is the image before the last step, which only the machine that ran that step has.
  return Boolean(Parent) && Labels?.['io.buildah.version'] !== undefined;
}

/** The digest that the image has in the registry of the reference, if the engine knows that it is there. */
export function pushedDigest(reference: string, image: Inspection): string | undefined {
  const repository = repositoryOf(reference);
  if (image.ManifestType !== undefined) return undefined;
  if (isInContainerdStore(image))
    return image.Identity?.Pull?.some(({ Repository }) => Repository === repository) ? image.Id : undefined;
  return image.RepoDigests?.find((name) => repositoryOf(name) === repository)?.split('@')[1];
}

/** Whether the image is certain to be the one that its registry had. */
export function isPulled(reference: string, image: Inspection): boolean {
  const wasTaggedHere = Date.parse(image.Metadata?.LastTagTime ?? '') > 0;
  return pushedDigest(reference, image) !== undefined && (image.Identity !== undefined || !wasTaggedHere);
}

/** Identifies what an image runs. In the containerd image store, the ID also covers an attestation, which every build changes. */
export function contentId({ Created, Architecture, Config, RootFS }: Inspection): string {
  return digestOf(Buffer.from(JSON.stringify([Created, Architecture, Config, RootFS])));
}

/** Podman omits the algorithm. */
export function imageId({ Id }: Inspection): string {
  return Id.includes(':') ? Id : `sha256:${Id}`;
}
