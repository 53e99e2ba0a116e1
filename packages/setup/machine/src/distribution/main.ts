import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { errorMessage } from '@flotilla/base';
import { checkoutRoot } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { followProgram, noTimeout } from '@flotilla/system';
import { Command, Option } from 'commander';
import { type Architecture, architectures } from './archive.ts';
import { buildRelease } from './build-release.ts';
import { downloadNode, nodeVersion, officialNodeUrl } from './download-node.ts';
import { type NodeRuntime, readNodeRuntime } from './node-runtime.ts';
import { packInstallation } from './npm-package.ts';

interface Flags {
  readonly arch?: readonly Architecture[];
  readonly node?: readonly string[];
  readonly nodeMirror: string;
  readonly url?: string;
  readonly output: string;
  readonly build?: boolean;
}

const {
  arch = architectures,
  node,
  nodeMirror,
  url = '',
  output,
  build,
} = new Command('scripts/pnpm dist')
  .description('Builds the release archives, the npm package, install.sh and their checksums')
  .addOption(new Option('--arch <name...>', 'build only these architectures').choices(architectures))
  .addOption(
    new Option('--node <path...>', 'a Node.js directory or tar archive for each architecture to build').conflicts([
      'arch',
      'nodeMirror',
    ]),
  )
  .option('--node-mirror <url>', `where to download Node.js ${nodeVersion}`, officialNodeUrl)
  .option('--url <url>', 'where the files will be published, for install.sh to download from')
  .option('--output <directory>', 'where to write the files', 'dist')
  .addOption(new Option('--build', 'build the bundle, once the flags are known to be right').hideHelp())
  .parse()
  .opts<Flags>();

const scratch = mkdtempSync(join(tmpdir(), 'flotilla-dist-'));
try {
  const sources = (node ?? []).map((path) => resolve(path));
  if (node === undefined) {
    for (const architecture of new Set(arch)) sources.push(await downloadNode(nodeMirror, architecture, scratch));
  }

  const runtimes: NodeRuntime[] = [];
  for (const source of sources) runtimes.push(await readNodeRuntime(source, scratch));
  if (new Set(runtimes.map(({ architecture }) => architecture)).size < runtimes.length)
    throw new ConfigError('--node: pass only one Node.js for each architecture');

  const warnings = runtimes.flatMap((runtime) => runtime.warnings);
  // A warning about the pinned Node.js is an error, because the manual's requirements for hosts are those of that build.
  if (node === undefined && warnings.length > 0) throw new ConfigError(warnings.join('; '));
  for (const warning of warnings) console.error(`Warning: ${warning}`);

  if (build)
    await followProgram([join(checkoutRoot, 'scripts/build')], { idleTimeoutMs: noTimeout, onLine: (line) => console.log(line) });
  const npmPackage = await packInstallation(scratch);
  const paths = await buildRelease({ npmPackage, runtimes, url, output: resolve(output) });
  console.log(paths.join('\n'));
} catch (error) {
  console.error(`Error: ${errorMessage(error)}`);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true });
}
