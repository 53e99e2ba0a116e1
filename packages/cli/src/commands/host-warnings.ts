import { statfsSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { ignoreCodes } from '@flotilla/base';
import {
  certificateNames,
  certificatesInKubeconfig,
  hasAdminKubeconfig,
  kubeconfigNames,
  manifestErrors,
  missingDisks,
  needsRenewal,
  readCertificates,
  type SavedCluster,
  type StateDir,
} from '@flotilla/cluster';
import { keyWarnings, unfinishedOperations } from '@flotilla/machine';
import { FileTooLargeError, parseCertificate, readLimited } from '@flotilla/system';
import { diskWarnings, type Warning } from '@flotilla/why';

/** A running supervisor checks its certificates every hour, so one that has been due for longer is not being renewed. */
const renewalGraceMs = 2 * 3_600_000;

/**
 * The warnings that come from this host's files. They need no API, so they also explain why it cannot be reached.
 * @param kubeconfig the value of `--kubeconfig`. It may select another cluster, so only that file is checked.
 */
export function hostWarnings(state: StateDir, nowMs: number, kubeconfig?: string, environment = process.env): readonly Warning[] {
  if (kubeconfig !== undefined) return kubeconfigWarnings([kubeconfig], nowMs);
  const selected = environment['KUBECONFIG']?.split(delimiter).filter(Boolean) ?? [];
  const saved = ifReadable(() => state.load());
  if (saved === undefined) return kubeconfigWarnings(selected, nowMs);

  const copies = [...selected, ...homes(environment).map((home) => join(home, '.kube/config'))].map((path) => resolve(path));
  const { bavail, blocks, bsize, files, ffree } = statfsSync(state.root);
  const disk = { availableBytes: bavail * bsize, capacityBytes: blocks * bsize, inodes: files, inodesFree: ffree };
  const renew =
    saved.host === undefined
      ? 'Run "flotilla certs renew", which names the cause if it fails.'
      : 'Run "docker compose up -d", or "flotilla certificates" where the CA is.';

  return [
    ...unfinishedOperations(state).map((fix) => ({
      reason: 'UnfinishedOperation',
      cause: 'An operation on this machine is unfinished',
      fix: `${fix}.`,
    })),
    ...(ifReadable(() => missingDisks(state)) ?? []).map((problem) => ({
      reason: 'DiskMissing',
      cause: `A disk of this machine is missing: ${problem}`,
      fix: 'Stop the machine with "flotilla down" before you mount the disk, and start it again afterwards.',
    })),
    ...(ifReadable(() => keyWarnings(state)) ?? []),
    ...certificateWarnings(state, saved, nowMs, renew),
    ...kubeconfigWarnings(
      [...new Set(copies)].filter((path) => !path.startsWith(`${state.root}/`)),
      nowMs,
      state,
    ),
    // An administrator gets the disks of all nodes from the API.
    ...(hasAdminKubeconfig(saved) ? [] : diskWarnings(new Map([[state.root, disk]]))),
    ...manifestErrors(state).map(({ path, message }) => ({
      reason: 'ManifestNotApplied',
      cause: `${path} is not fully applied: ${message}`,
      fix: 'Correct the file, or create what it depends on. It is retried automatically.',
    })),
  ];
}

function certificateWarnings({ pki }: StateDir, { specs }: SavedCluster, nowMs: number, fix: string): readonly Warning[] {
  // The files of removed nodes and components are no longer renewed.
  const isUsed = (name: string) =>
    name === kubeconfigNames.admin || specs.some(({ args }) => args.some((arg) => arg.endsWith(`/${name}`)));
  const used = (ifReadable(() => readCertificates(pki)) ?? []).filter((certificate) => isUsed(certificate.name));
  const premature = used.find(({ validFromMs }) => validFromMs > nowMs);
  if (premature !== undefined) {
    const [from, now] = [premature.validFromMs, nowMs].map((ms) => new Date(ms).toISOString());
    return [
      {
        reason: 'CertificateNotYetValid',
        cause: `The certificate ${join(pki, premature.name)} is valid only from ${from}, and this machine's clock says ${now}`,
        fix: `Synchronize the clock, for example with "timedatectl set-ntp true". If it is right: ${fix}`,
      },
    ];
  }
  const [first, ...others] = used
    .filter((certificate) => isExpiring(certificate, nowMs - renewalGraceMs))
    .sort((a, b) => a.validUntilMs - b.validUntilMs);
  if (first === undefined) return [];
  const more = others.length === 0 ? '' : `, and ${others.length} more need renewal`;
  return [
    {
      reason: 'CertificateExpiry',
      cause: `The certificate ${join(pki, first.name)} ${expiryText(first.validUntilMs, nowMs)}${more}`,
      fix,
    },
  ];
}

/** @param state if given, only the certificates that its CA signed count */
function kubeconfigWarnings(paths: readonly string[], nowMs: number, state?: StateDir): readonly Warning[] {
  const ca = state && parseCertificate(readText(join(state.pki, `${certificateNames.ca}.crt`)));
  const fix = `A copy is not renewed. Copy the administrator's kubeconfig again from ${state?.kubeconfig ?? 'the state directory'} on a control plane.`;
  return paths.flatMap((path) =>
    certificatesInKubeconfig(readText(path))
      .flatMap((pem) => parseCertificate(pem) ?? [])
      .filter((certificate) => state === undefined || (ca !== undefined && certificate.verify(ca.publicKey)))
      .map(({ validFrom, validTo }) => ({ validFromMs: Date.parse(validFrom), validUntilMs: Date.parse(validTo) }))
      .filter((validity) => isExpiring(validity, nowMs))
      .map(({ validUntilMs }) => ({
        reason: 'KubeconfigExpiry',
        cause: `The client certificate in ${path} ${expiryText(validUntilMs, nowMs)}`,
        fix,
      })),
  );
}

function isExpiring(validity: Parameters<typeof needsRenewal>[0], atMs: number): boolean {
  return validity.validFromMs <= atMs && needsRenewal(validity, atMs);
}

function expiryText(validUntilMs: number, nowMs: number): string {
  return `${validUntilMs < nowMs ? 'expired' : 'expires'} on ${new Date(validUntilMs).toISOString().slice(0, 10)}`;
}

/** This user's home directory, and that of the user who ran sudo. */
function homes({ HOME = homedir(), SUDO_USER }: NodeJS.ProcessEnv): readonly string[] {
  if (!SUDO_USER) return [HOME];

  const entries = readText('/etc/passwd').split('\n');
  const sudoUserHome = entries.find((line) => line.startsWith(`${SUDO_USER}:`))?.split(':')[5];
  return sudoUserHome === undefined ? [HOME] : [HOME, sudoUserHome];
}

/** Reads only regular files, because a kubeconfig may be a pipe that the client still has to read. */
function readText(path: string): string {
  return ifReadable(() => (statSync(path).isFile() ? readLimited(path).toString() : '')) ?? '';
}

function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof FileTooLargeError) return undefined; // A command that uses the file reports it.
    return ignoreCodes('ENOENT', 'ENOTDIR', 'EACCES')(error);
  }
}
