import { existsSync } from 'node:fs';
import { errorMessage, type Logger } from '@flotilla/base';
import { CriClient, isCode } from './cri/cri-client.js';
import { runtimeService } from './cri/protocol/runtime-service.js';
import { runtimeChoiceTimeoutMs } from './limits.js';

/** containerd, if it answers on its socket and speaks CRI; else the built-in runtime. The log says why. */
export async function chooseRuntime(socketPath: string, log: Logger): Promise<'cri' | 'builtin'> {
  if (!existsSync(socketPath)) {
    log.info({ socket: socketPath }, 'no containerd here: pods run in the built-in runtime');
    return 'builtin';
  }
  const client = new CriClient(socketPath);
  try {
    const { runtimeName, runtimeVersion } = await client.call(runtimeService.version, {}, runtimeChoiceTimeoutMs);
    log.info({ socket: socketPath, runtimeName, runtimeVersion }, 'pods run in the container runtime of this machine');
    return 'cri';
  } catch (error) {
    const why = isCode(error, 'Unimplemented')
      ? 'containerd has its CRI plugin switched off (disabled_plugins in /etc/containerd/config.toml, as Docker installs it)'
      : 'containerd does not answer';
    log.warn({ socket: socketPath, error: errorMessage(error) }, `${why}: pods run in the built-in runtime`);
    return 'builtin';
  } finally {
    client.close();
  }
}
