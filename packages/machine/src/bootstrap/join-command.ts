import { publicKeyHash } from '../joining/cluster-info.js';

/**
 * What to type on a machine that is to join.
 * @param authority PEM
 * @param certificateKey makes it a control plane
 */
export function joinCommand(endpoint: string, token: string, authority: string, certificateKey?: string): string {
  const words = [`flotilla join ${endpoint} --token ${token}`, `--discovery-token-ca-cert-hash ${publicKeyHash(authority)}`];
  return [...words, ...(certificateKey === undefined ? [] : [`--control-plane --certificate-key ${certificateKey}`])].join(' ');
}
