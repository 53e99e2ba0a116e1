import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { composeFileNames, composeFilesOf, isComposePod, type Volume } from '@flotilla/api';
import { removeTree } from '@flotilla/runtimes';
import { isComplete, isWritten, writeAtomically } from '../atomic-writer.ts';
import { fingerprintOf } from '../fingerprint.ts';
import { configMapFiles, downwardFiles, type PayloadContext, projectedFiles, secretFiles, type VolumeFile } from '../payload.ts';
import { hasTmpfs, mountPodTmpfs } from '../tmpfs.ts';
import type { SetUpContext, VolumePlugin } from './plugin.ts';

const modeDefault = 0o644;

/** Creates a plugin for a volume whose files come from the API and are updated atomically. */
function filesPlugin(
  name: string,
  filesOf: (volume: Volume) => ((context: PayloadContext) => Promise<VolumeFile[]> | VolumeFile[]) | undefined,
): VolumePlugin {
  return {
    name,
    ownedByPod: false, // `writeAtomically` applies `fsGroup`, so the volume manager must not.
    isRefreshed: true,
    handles: (volume) => filesOf(volume) !== undefined,
    async setUp(volume, dir, context) {
      // A Compose pod mounts directories of the volume by subPath, which an update would empty.
      if (volume.secret !== undefined && isComposePod(context.pod) && (await isComplete(dir))) return dir;
      try {
        const files = (await filesOf(volume)?.(context)) ?? [];
        if (context.isRunning && context.fingerprints.get(dir) === fingerprintOf(dir, files)) return dir;
        if (volume.configMap === undefined && context.canMount) await keepInMemory(dir, context);
        await writeAtomically(dir, files, context.version, context.fsGroup);
        context.fingerprints.set(dir, fingerprintOf(dir, files));
      } catch (error) {
        // After a failed refresh the old files stay, so containers can restart without the API.
        if (!(await isWritten(dir))) throw error;
        context.refreshFailed(volume.name, error);
      }
      return dir;
    },
  };
}

/**
 * Secrets and tokens must not reach the disk. An existing on-disk volume moves to tmpfs once no
 * container has it mounted.
 */
async function keepInMemory(dir: string, context: SetUpContext): Promise<void> {
  if ((await hasTmpfs(dir)) || (context.isRunning && (await isWritten(dir)))) return;
  for (const name of await readdir(dir)) await removeTree(join(dir, name));
  await mountPodTmpfs(dir, context);
}

export const configMap = filesPlugin('configmap', ({ configMap: source }) => {
  if (source === undefined) return undefined;
  const { name = '', items, optional = false, defaultMode: mode = modeDefault } = source;
  return (context) => configMapFiles(context, { name, items, optional, mode });
});

export const secret = filesPlugin('secret', ({ name: volume, secret: source }) => {
  if (source === undefined) return undefined;
  const { secretName: name = '', items, optional = false, defaultMode: mode = modeDefault } = source;
  return async (context) => {
    const files = await secretFiles(context, { name, items, optional, mode });
    const owners = new Map(
      Object.entries((volume === composeFileNames.secretVolume && composeFilesOf(context.pod).owners) || {}),
    );
    return files.map((file) => {
      const [owner, group] = owners.get(file.path) ?? [];
      return owner === undefined ? file : { ...file, owner, group };
    });
  };
});

export const downwardApi = filesPlugin('downward-api', ({ downwardAPI: source }) => {
  if (source === undefined) return undefined;
  return (context) => downwardFiles(context, source.items ?? [], source.defaultMode ?? modeDefault);
});

export const projected = filesPlugin('projected', ({ projected: source }) => {
  if (source === undefined) return undefined;
  return (context) => projectedFiles(context, source.sources ?? [], source.defaultMode ?? modeDefault);
});
