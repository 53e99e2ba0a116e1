import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { errorMessage } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';
import { writePrivate } from '../../pki/write-private.js';
import { parseClusterFile } from '../../remote/cluster-file.js';
import { createCluster } from '../../remote/create-cluster.js';
import type { Verb, VerbGroup } from '../verb.js';

const cluster: Verb = {
  name: 'cluster',
  description: 'Make machines a cluster over SSH; run again, it adds those that are missing',
  options: (command) =>
    void command
      .requiredOption('-f, --filename <file>', "hosts, roleGroups and controlPlaneEndpoint, in KubeKey's shape")
      .option('--kubeconfig <file>', "where the administrator's kubeconfig is to be written (default: NAME.kubeconfig here)"),
  async run(_, options) {
    const path = String(options['filename']);
    let text: string;
    try {
      text = readFileSync(path, 'utf8');
    } catch (error) {
      throw new ConfigError(`--filename: ${errorMessage(error)}`);
    }
    const file = parseClusterFile(text, path);
    const width = Math.max(...[...file.controlPlanes, ...file.nodes].map(({ name }) => name.length));
    const kubeconfig = await createCluster(file, (host, line) => console.log(`${host.padEnd(width)}  ${line}`));
    const target = resolve(String(options['kubeconfig'] ?? `${file.name}.kubeconfig`));
    writePrivate(target, kubeconfig);
    console.log(`\nThe cluster ${file.name} is up.\n\n  export KUBECONFIG=${target}`);
    return 0;
  },
};

export const create: VerbGroup = {
  name: 'create',
  description: 'create cluster -f FILE: a cluster of machines, from another one',
  verbs: [cluster],
};
