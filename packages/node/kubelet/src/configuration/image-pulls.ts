import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigError } from '@flotilla/base';
import { pathExists } from '@flotilla/system';
import { enforcementMarker, isUsedRootDir, mountOptionsMarker, reservationMarker } from './allocatable-default.js';
import type { KubeletSettings } from './kubelet-configuration.js';
import { strictValidationMarker } from './strict-validation.js';

export type VerificationSettings = Pick<
  KubeletSettings,
  'imagePullCredentialsVerificationPolicy' | 'preloadedImagesVerificationAllowlist'
>;

/** A marker file in the root directory. With it, the node verifies pull credentials by default. */
const verificationMarker = 'verify-image-credentials';

/** @throws ConfigError */
export function checkImagePullSettings(settings: KubeletSettings): void {
  const { imagePullCredentialsVerificationPolicy: policy, preloadedImagesVerificationAllowlist: patterns } = settings;
  if (settings.serializeImagePulls && settings.maxParallelImagePulls > 1)
    throw new ConfigError('--config: maxParallelImagePulls cannot be larger than 1 unless serializeImagePulls is false');
  if (patterns.length > 0 && policy !== 'NeverVerifyAllowlistedImages')
    throw new ConfigError(
      '--config: preloadedImagesVerificationAllowlist needs imagePullCredentialsVerificationPolicy: NeverVerifyAllowlistedImages',
    );
  for (const pattern of patterns) {
    const isValid = pattern.endsWith('/*')
      ? /^[^\s*]+$/.test(pattern.slice(0, -2))
      : /^[^\s*]+$/.test(pattern) && withoutVersion(pattern) === pattern;
    if (!isValid)
      throw new ConfigError(
        `--config: preloadedImagesVerificationAllowlist: invalid pattern "${pattern}", want a name without tag or digest, or a prefix that ends in /*`,
      );
  }
}

/**
 * Whether an image matches an allowlist pattern. The reference is compared without its tag or digest, and is
 * not normalized.
 */
export function isAllowlisted(reference: string, patterns: readonly string[]): boolean {
  const name = withoutVersion(reference);
  return patterns.some((pattern) => (pattern.endsWith('/*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern));
}

function withoutVersion(reference: string): string {
  return reference.replace(/@.*$/, '').replace(/:[^/]*$/, '');
}

/**
 * Whether the root directory comes from a release without image pull credential verification, and the
 * administrator has not opted in since.
 */
export function predatesVerification(rootDir: string): boolean {
  return isUsedRootDir(rootDir) && !pathExists(join(rootDir, verificationMarker));
}

/**
 * Creates the marker files that enable the stricter defaults on a new node. Call it before writing
 * anything else to the root directory, which would otherwise look like an upgraded one.
 */
export function markNewNode(rootDir: string): void {
  if (isUsedRootDir(rootDir)) return;
  mkdirSync(rootDir, { recursive: true, mode: 0o750 });
  for (const marker of [verificationMarker, enforcementMarker, mountOptionsMarker, reservationMarker, strictValidationMarker])
    writeFileSync(join(rootDir, marker), '');
}

export function legacyVerificationWarning(rootDir: string): string {
  return `this node keeps a behavior of an earlier release: any pod can use a private image that another pod has pulled. To disable it, run "touch ${join(rootDir, verificationMarker)}" and restart the kubelet`;
}
