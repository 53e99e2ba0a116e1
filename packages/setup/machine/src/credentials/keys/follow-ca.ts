import { readdirSync } from 'node:fs';
import { type Node, type Persisted, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { certificateInKubeconfig, certificateNames, keyFileNames, type StateDir, valueInKubeconfig } from '@flotilla/cluster';
import { certificatesIn, systemClock } from '@flotilla/process';
import { readClusterInfo } from '../../cluster/publish-cluster-config.js';
import { bundleId, continuesBundle, readCaBundle, readKeyFiles } from '../../local/key-files.js';
import { renewCertificates } from '../certificates/renew-certificates.js';
import { restartComponent } from './install-keys.js';
import { publishCa, removePreviousCredentials, trustedCasAnnotation } from './published-ca.js';

/** On a worker node: renews its credentials if the cluster's CAs have been rotated, and confirms that on its Node. */
export async function followPublishedCa(state: StateDir, client: ApiClient, { metadata }: Persisted<Node>): Promise<void> {
  const node = metadata.name;
  const { ca } = await readClusterInfo(client);
  const [signer] = certificatesIn(ca);
  const own = readCaBundle(state.pki);
  // Only a rotation creates a CA with such a name.
  if (!signer?.subject.startsWith('CN=flotilla-ca@') || !continuesBundle(ca, own)) return;
  const id = bundleId(ca);
  const serving = `${certificateNames.kubelet(node)}.crt`;
  const names = readdirSync(state.pki).filter((name) => name === serving || name.replace(/^[a-z]+-/, '') === `${node}.conf`);
  const isCurrent = Object.entries(readKeyFiles(state.pki, names)).every(([name, text]) => {
    const [certificate] = certificatesIn(name === serving ? (text ?? '') : certificateInKubeconfig(text ?? ''));
    const trusted =
      name === serving ? own : Buffer.from(valueInKubeconfig(text ?? '', 'certificate-authority-data'), 'base64').toString();
    return certificate?.checkIssued(signer) && bundleId(trusted) === id;
  });
  // The kubelet requests new tokens for its pods when it starts. This comes first, because renewing removes the sign that it is due.
  if (certificatesIn(own)[0]?.subject !== signer.subject) await restartComponent(state, 'kubelet');
  const renewsAll = true;
  if (!isCurrent) await renewCertificates(state, systemClock.wallMs(), renewsAll);
  if (metadata.annotations?.[trustedCasAnnotation] !== id)
    await client.resource(resourceTypes.nodes).patch(node, { metadata: { annotations: { [trustedCasAnnotation]: id } } });
}

/** On a control plane: repairs the API objects after a snapshot from before a finished rotation has been restored. */
export async function republishCa(state: StateDir, client: ApiClient): Promise<void> {
  const files = readKeyFiles(state.pki);
  if (!files[keyFileNames.crossCertificate(certificateNames.ca)] || files[keyFileNames.rotation]) return;
  if (bundleId((await readClusterInfo(client)).ca) === bundleId(readCaBundle(state.pki))) return;
  await removePreviousCredentials(state, client);
  await publishCa(state, client);
}
