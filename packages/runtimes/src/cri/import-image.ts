import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { imageArchive, type LocalImage } from '@flotilla/images';

/** Hands an image to containerd by its own tool, because CRI has no way to do that. @throws Error */
export async function importImage(endpoint: string, image: LocalImage): Promise<void> {
  const address = endpoint.replace(/^unix:\/\//, '');
  const ctr = spawn('ctr', ['--address', address, '--namespace', 'k8s.io', 'images', 'import', '-'], {
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  const ended = new Promise<number | null>((resolve, reject) => ctr.once('error', reject).once('close', resolve));
  // If it ends before it has read everything, it says why.
  const [code, errors] = await Promise.all([ended, text(ctr.stderr), pipeline(imageArchive(image), ctr.stdin).catch(() => {})]);
  if (code !== 0) throw new Error(`ctr images import: ${errors.trim()}`);
}
