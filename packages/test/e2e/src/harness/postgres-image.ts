import { output } from './command.js';
import { writeImageArchive } from './image-archive.js';
import { busyboxLayer } from './public-images.js';

export const postgresImage = 'localhost/postgres:1';

/** What a substitute for the public image runs. It reads the same password, and uses the same volume. */
export const postgresServer = `export PGDATA=/var/lib/postgresql/data/pg; echo "$POSTGRES_PASSWORD" >/tmp/password
    [ -d $PGDATA ] || initdb --no-sync --pwfile=/tmp/password
    printf 'local all all trust\\nhost all all all scram-sha-256\\n' >$PGDATA/pg_hba.conf; exec postgres -h 0.0.0.0`;

/** Copies the server, its clients and their libraries, and prints the directory of the programs. */
const copyPostgres = `
version=$(ls -d /usr/lib/postgresql/*/bin/postgres | tail -n 1 | cut -d/ -f5)
home=/usr/lib/postgresql/$version
files="$home/bin/postgres $home/bin/initdb $home/bin/psql $home/bin/pg_dump $home/lib/amcheck.so $home/lib/plpgsql.so $home/lib/dict_snowball.so"
cp -rL --parents $files $(ldd $files | grep -o '/[^ ]* (' | cut -d' ' -f1 | sort -u) /usr/share/postgresql/$version /usr/share/zoneinfo/UTC .
mkdir -p -m 1777 tmp var/run/postgresql
echo postgres:x:70:70::/tmp:/bin/sh >>etc/passwd
printf %s $home/bin`;

/**
 * Builds an image from the installed Debian packages. Its user `postgres` has the ID 70.
 * @param scripts additional images with the same files: the shell script that each runs, by its name
 * @returns the path of the image archive
 */
export async function buildPostgresImage(directory: string, scripts: Readonly<Record<string, string>> = {}): Promise<string> {
  const layer = await busyboxLayer(directory);
  const programs = await output('sh', ['-ec', copyPostgres], { cwd: layer });
  const config = { Env: [`PATH=${programs}:/bin`], User: '70:70' };
  const others = Object.entries(scripts).map(([name, script]) => [name, { ...config, Cmd: ['sh', '-ec', script] }]);
  return writeImageArchive(layer, { [postgresImage]: config, ...Object.fromEntries(others) });
}
