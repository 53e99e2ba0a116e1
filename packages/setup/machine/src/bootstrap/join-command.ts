import { ConfigError } from '@flotilla/process';
import { publicKeyHash } from '../joining/cluster-info.js';

/**
 * The `flotilla join` command line for a new machine.
 * @param caPem the CA certificate, in PEM
 * @param certificateKey if set, the machine joins as a control plane
 */
export function joinCommand(endpoint: string, token: string, caPem: string, certificateKey?: string): string {
  const words = [`flotilla join ${endpoint} --token ${token}`, `--discovery-token-ca-cert-hash ${publicKeyHash(caPem)}`];
  return [...words, ...(certificateKey === undefined ? [] : [`--control-plane --certificate-key ${certificateKey}`])].join(' ');
}

const printedCommand =
  /^flotilla join (\S+) --token (\S+) --discovery-token-ca-cert-hash (\S+)(?: --control-plane --certificate-key (\S+))?$/m;

/**
 * Converts a printed `flotilla join` command to a JoinConfiguration. Passing that on standard input keeps the
 * token and the certificate key out of process lists and sudo's log.
 * @throws ConfigError whose message does not include `output`
 */
export function joinConfiguration(output: string): string {
  const [, apiServerEndpoint, token, hash, certificateKey] = printedCommand.exec(output) ?? [];
  if (token === undefined) throw new ConfigError('the first control plane printed no join command; run "flotilla status" there');
  return JSON.stringify({
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'JoinConfiguration',
    discovery: { bootstrapToken: { apiServerEndpoint, token, caCertHashes: [hash] } },
    ...(certificateKey !== undefined && { controlPlane: { certificateKey } }),
  });
}
