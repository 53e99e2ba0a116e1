// Runs the node benchmark inside a test machine, and writes the results to `DIRECTORY.json`. Usage:
// `in-machine.js MACHINE KUBELET DIRECTORY full|quick`; an empty KUBELET selects Flotilla's kubelet.

import { writeFileSync } from 'node:fs';
import { kinds } from '@flotilla/api';
import { eventually } from '@flotilla/testing';
import { withOneNodeCluster } from '../../comparison/kubelets/one-node-cluster.js';
import { measureNode } from './measure-node.js';

const [, , machine = '', kubelet, folder = '', size] = process.argv;
const rows = await withOneNodeCluster(
  { machine: JSON.parse(machine), kubelet: kubelet || undefined, folder },
  async ({ client }, { registry }) => {
    await eventually('pods can be created', () =>
      client.resource(kinds.serviceAccounts).get('default', { namespace: 'default' }),
    );
    return measureNode(client, kubelet ? 'stock' : 'builtin', `${registry}/waits:1`, size === 'quick' ? size : 'full');
  },
);
writeFileSync(`${folder}.json`, JSON.stringify(rows));
process.exit(0); // the node's programs stop with their machine
