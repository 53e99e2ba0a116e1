import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** What blkid(8) ends with when it finds nothing on a device. */
const nothingFound = 2;

/**
 * Mounts a block device. An empty one gets a file system first; one that holds anything is repaired where it has to be, and never formatted.
 * @param fsType empty: whatever there is, and ext4 where there is none
 * @throws Error with what the program says that failed
 */
export async function mountDevice(device: string, folder: string, fsType: string, options: readonly string[]): Promise<void> {
  if (await isEmpty(device)) {
    if (options.includes('ro'))
      throw new Error(`${device} has no file system and cannot be formatted, because the volume is read-only`);
    const type = fsType || 'ext4';
    await run(`mkfs.${type}`, [...(/^ext[34]$/.test(type) ? ['-F', '-m0'] : []), device]);
  } else if (!options.includes('ro')) await repair(device);
  await run('mount', [
    ...(fsType === '' ? [] : ['-t', fsType]),
    ...(options.length > 0 ? ['-o', options.join(',')] : []),
    device,
    folder,
  ]);
}

async function isEmpty(device: string): Promise<boolean> {
  try {
    const { stdout } = await run('blkid', ['-p', '-s', 'TYPE', '-s', 'PTTYPE', '-o', 'export', device]);
    return stdout.trim() === '';
  } catch (error) {
    if (exitCodeOf(error) === nothingFound) return true;
    throw error;
  }
}

/** Errors that are left are for the mount to tell; another pod's mounted device is not looked at. */
async function repair(device: string): Promise<void> {
  const uncorrected = 4;
  await run('fsck', ['-a', device]).catch((error: unknown) => {
    if (exitCodeOf(error) === uncorrected) throw error;
  });
}

function exitCodeOf(error: unknown): unknown {
  return error instanceof Error && 'code' in error ? error.code : undefined;
}
