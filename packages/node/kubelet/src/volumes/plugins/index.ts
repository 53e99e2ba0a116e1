import { join } from 'node:path';
import { emptyDir } from './empty-dir.js';
import { configMap, downwardApi, projected, secret } from './files.js';
import { hostPath } from './host-path.js';
import { local } from './local.js';
import { nfs } from './nfs.js';
import type { VolumePlugin } from './plugin.js';

export const volumePlugins: readonly VolumePlugin[] = [emptyDir, hostPath, local, nfs, configMap, secret, downwardApi, projected];

export function pluginDir(podDir: string, { name }: VolumePlugin): string {
  return join(podDir, 'volumes', `kubernetes.io~${name}`);
}
