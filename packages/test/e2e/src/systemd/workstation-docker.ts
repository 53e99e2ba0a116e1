import { join } from 'node:path';
import { shellWords } from '@flotilla/base';
import { DockerEngine } from '../harness/docker-engine.ts';
import { pathOf, type TutorialCluster } from './tutorial-cluster.ts';

/** Its network namespace keeps Docker's packet filter away from the machines' bridge. The builds need no network. */
export function newEngine(cluster: TutorialCluster): DockerEngine {
  cluster.write('dockerd', '#!/bin/sh\nexec unshare --net dockerd --iptables=false "$@"');
  return new DockerEngine({ dockerd: join(cluster.clone, 'dockerd') });
}

/** Starts the engine, and makes it that of the workstation's `docker`. */
export async function startEngine(cluster: TutorialCluster, engine: DockerEngine): Promise<void> {
  await engine.start('test');
  const variables = Object.entries(engine.env).map((entry) => entry.join('='));
  cluster.write('bin/docker', `#!/bin/sh\nexec ${shellWords('env', ...variables, pathOf('docker'))} "$@"`);
}
