import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { buildPatroniImage } from '../../harness/patroni-image.ts';
import type { TutorialCluster } from '../tutorial-cluster.ts';
import { block, inClone, line, siteIsHealthy } from './owner.ts';

const page = 'applications/replicated-database';

/** Can run once on a cluster. */
export async function replicateDatabase(cluster: TutorialCluster): Promise<void> {
  // This stands in for `docker build` and `docker save`.
  const archive = await buildPatroniImage(mkdtempSync(join(cluster.clone, 'image-')), {});
  await inClone(cluster, `mv ${archive} patroni.tar; ${line(page, 'scp')}`);
  const enter = (text: string) => cluster.inRootShell(block(page, text));
  assert.match(await enter('image load'), /Leader/);

  await enter('pg_dump');
  cluster.isReplicated = true;
  await siteIsHealthy(cluster);
  assert.match(await cluster.inRootShell('kubectl -n site set env deployment/web --list'), /@pg\//);
  await enter('data-db-0');
}
