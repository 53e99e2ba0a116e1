import { errorMessage, type Logger } from '@flotilla/base';
import { findOwnImage } from '@flotilla/images';
import { sandboxImagePullTimeoutMs } from '../limits.js';
import { pauseCommand, pauseImage, pauseUser } from '../pause.js';
import type { Images } from './images.js';

/**
 * Without the image of the process that holds a pod's namespaces, a runtime starts no pod. It is pulled, or, where no registry can be reached,
 * made here and handed to containerd. What fails is left for the runtime to tell.
 */
export async function ensureSandboxImage(image: string, images: Images, log: Logger): Promise<void> {
  if ((await images.status({ image })) !== undefined) return;
  try {
    await images.pull({ image }, [], sandboxImagePullTimeoutMs);
    return;
  } catch (error) {
    log.info({ image, error: errorMessage(error) }, 'failed to pull the sandbox image; importing a locally built one');
  }
  try {
    const files = (await findOwnImage(pauseImage))?.files ?? [];
    await images.import({ name: image, files, config: { Entrypoint: pauseCommand, User: `${pauseUser}:${pauseUser}` } });
  } catch (error) {
    log.warn({ image, error: errorMessage(error) }, 'failed to import the sandbox image');
  }
}
