import { volumeFrameHeaderBytes, volumeFrames } from '@flotilla/api';
import { type Clock, ConfigError, errorMessage } from '@flotilla/base';
import type { ApiClient, RawResponse } from '@flotilla/client';
import { kubeletPath, volumeTitle } from '../access/nodes.js';
import type { ArchiveWriter } from '../archive/archive-writer.js';
import { ByteReader } from '../archive/byte-reader.js';
import { errorTextMax, nodeSilenceMs } from '../limits.js';
import { type Reporter, reportBytes, sizeText } from '../reporter.js';
import type { CopyGroup } from './plan-volumes.js';

/** Streams a group of volumes from their kubelet into the archive. */
export async function downloadVolumes(
  client: ApiClient,
  { node, volumes }: CopyGroup,
  archive: ArchiveWriter,
  reporter: Reporter,
): Promise<void> {
  let reader: ByteReader | undefined;
  try {
    const { body } = await client.stream({ method: 'POST', path: kubeletPath(node, 'volumeBackups', 'copy'), body: volumes });
    reader = new ByteReader(untilSilent(body, client.clock), () => new Error('the connection was closed'));
    for (const volume of volumes) {
      const title = `volume ${volumeTitle(volume)} from ${node}`;
      const data = reportBytes(dataUntil(reader, volumeFrames.endOfVolume), `Copying ${title}`, reporter);
      const { bytes } = await archive.add(volume.section, data);
      reporter.step(`Copied ${title} (${sizeText(bytes)})`);
    }
    if ((await dataUntil(reader, volumeFrames.done).next()).done !== true) throw new Error('the kubelet sent unexpected data');
  } catch (error) {
    throw new ConfigError(`failed to copy ${volumes.map(volumeTitle).join(', ')} from node ${node}: ${errorMessage(error)}`);
  } finally {
    await reader?.close();
  }
}

async function* dataUntil(reader: ByteReader, lastType: number): AsyncGenerator<Buffer> {
  for (;;) {
    const header = await reader.read(volumeFrameHeaderBytes);
    const type = header.readUInt8(0);
    const bytes = header.readUInt32BE(1);
    if (type === lastType) return;
    if (type === volumeFrames.error) {
      const message = await reader.read(Math.min(bytes, errorTextMax));
      // Replace control characters, because the message can contain a backup hook's output.
      throw new Error(message.toString().replace(/\p{Cc}+/gu, ' '));
    }
    if (type === volumeFrames.data) yield* reader.stream(bytes);
    else if (type !== volumeFrames.heartbeat) throw new Error(`the kubelet sent an unexpected frame of type ${type}`);
  }
}

async function* untilSilent(body: RawResponse['body'], clock: Clock): AsyncGenerator<Buffer> {
  const watch = () => clock.after(nodeSilenceMs, () => body.destroy(new Error('the node stopped responding')));
  let cancel = watch();
  try {
    for await (const chunk of body) {
      cancel();
      yield chunk;
      cancel = watch();
    }
  } finally {
    cancel();
  }
}
