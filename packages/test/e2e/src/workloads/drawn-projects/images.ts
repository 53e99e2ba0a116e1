import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { output } from '../../harness/command.ts';
import { busyboxLayer } from '../../harness/public-images.ts';

export const plainImage = 'localhost/plain:1';
export const declaringImage = 'localhost/declaring:1';

const importPlain = `
echo app:x:1234:2345::/home/app:/bin/sh >>etc/passwd
printf 'root:x:0:\\napp:x:2345:\\nmail:x:8:\\nteam:x:77:app\\n' >etc/group
mkdir -m 1777 tmp
mkdir -p seed/sub bare cache
for directory in seed seed/sub bare cache; do echo image >$directory/file; done
ln -s file seed/link
chown -hR 1234:2345 seed cache
chmod 775 seed
chmod 600 seed/file
tar -c . | docker import -c 'ENV PATH=/bin FROM_IMAGE=yes' - ${plainImage}`;

const declaring = `FROM ${plainImage}
USER app
WORKDIR /seed
VOLUME /cache
ENTRYPOINT ["env", "ENTERED=yes"]
STOPSIGNAL SIGQUIT`;

/** Creates both images in the engine that `env` selects. */
export async function createImages(directory: string, env: Readonly<Record<string, string>>): Promise<void> {
  const layer = await busyboxLayer(directory);
  copyFileSync(join(import.meta.dirname, 'agent.sh'), join(layer, 'agent'));
  await output('sh', ['-ec', importPlain], { cwd: layer, env });
  await output('docker', ['buildx', 'build', '--quiet', '--tag', declaringImage, '-'], { stdin: declaring, env });
}
