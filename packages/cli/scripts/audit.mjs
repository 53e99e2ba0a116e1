// Runs `npm audit`, with the given arguments, on exactly the packages in the bundle.
// `pnpm audit --prod` would miss the dashboard's, which are development dependencies.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packagesIn } from './licenses.mjs';

const bundled = packagesIn(readFileSync(new URL('../bundle/LICENSES.txt', import.meta.url), 'utf8'));
if (bundled.length === 0) throw new Error("the bundle's LICENSES.txt names no package; run scripts/build");

const manifest = { dependencies: {} };
const lock = { lockfileVersion: 3, packages: { '': manifest } };
for (const { name, version } of bundled) {
  // The bundle can have several versions of a package.
  const alias = `${name}-${version}`;
  manifest.dependencies[alias] = `npm:${name}@${version}`;
  lock.packages[`node_modules/${alias}`] = { name, version };
}

const project = mkdtempSync(join(tmpdir(), 'flotilla-audit-'));
try {
  writeFileSync(join(project, 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(project, 'package-lock.json'), JSON.stringify(lock));
  const { status, error } = spawnSync('npm', ['audit', ...process.argv.slice(2)], { cwd: project, stdio: 'inherit' });
  if (error !== undefined) throw error;
  process.exitCode = status ?? 1;
} finally {
  rmSync(project, { recursive: true });
}
