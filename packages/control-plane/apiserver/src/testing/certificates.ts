import { generateKeyPairSync } from 'node:crypto';
import { TestAuthority } from '@flotilla/process/testing';

export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

// The test CA. It is generated on import, because test tables use its certificates. Only tests import this file.
export const authority = new TestAuthority('test-ca');

export const testCa = authority.pair.cert;
export const testCaFile = authority.pair.certFile;

/** The serving certificate of the API server and of the fake kubelets. */
export const serverPair: KeyPair = authority.issue({
  commonName: 'kube-apiserver',
  hosts: ['127.22.7.1', '127.22.7.2', '127.22.7.3', '127.22.7.4', 'localhost'],
});

export const adminPair: KeyPair = authority.issue({ commonName: 'kubernetes-admin', organizations: ['system:masters'] });

export const alicePair: KeyPair = authority.issue({ commonName: 'alice', organizations: ['devs', 'ops'] });

export const nodePair: KeyPair = authority.issue({ commonName: 'system:node:node-1', organizations: ['system:nodes'] });

/** The front proxy client certificate. */
export const proxyPair: KeyPair = authority.issue({ commonName: 'front-proxy-client', organizations: [] });

/** The rotated front proxy certificate, distinguished by its common name. */
export const rotatedProxyPair: KeyPair = authority.issue({ commonName: 'front-proxy-client-2', organizations: [] });

/** The serving certificate of an extension API server behind the Service `default/sample`. */
export const extensionPair: KeyPair = authority.issue({ commonName: 'sample', hosts: ['sample.default.svc'] });

/** Claims system:masters, but is signed by an untrusted CA. */
export const untrustedPair: KeyPair = new TestAuthority('other-ca').issue({
  commonName: 'stranger',
  organizations: ['system:masters'],
});

/** Signs service-account tokens. */
export const serviceAccountKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({
  type: 'pkcs8',
  format: 'pem',
}) as string; // The cast is safe, because a PEM export is a string.
