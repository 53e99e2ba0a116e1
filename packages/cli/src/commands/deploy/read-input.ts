import { readFileSync } from 'node:fs';
import { errorMessage } from '@flotilla/base';
import { ComposeFileError, type FileSelection, manifestFiles, readManifestFiles } from '@flotilla/cluster';
import { type EnvSecret, type Input, parseEnvFile } from '@flotilla/deploy';
import { ConfigError } from '@flotilla/process';
import { decodeText, isDamagedOutsideComments } from '@flotilla/yaml';
import { printWarning } from '../manifest-flags.js';

/** @throws ConfigError */
export function readInput(flags: FileSelection & { readonly secret?: readonly string[] }): Omit<Input, 'namespace'> {
  const envSecrets = (flags.secret ?? []).map(readEnvSecret);

  const composeFiles: ComposeFileError[] = [];
  const manifests = manifestFiles(flags).flatMap((path) => {
    try {
      return readManifestFiles({ filename: [path] }, printWarning);
    } catch (error) {
      // A project's directory often has both, while its owner moves from one to the other.
      if (!(error instanceof ComposeFileError) || flags.filename.includes(path)) throw error;
      composeFiles.push(error);
      return [];
    }
  });
  if (manifests.length === 0) throw composeFiles[0] ?? new ConfigError(`there are no objects in ${flags.filename.join(', ')}`);

  for (const { path } of composeFiles) printWarning(`skipping ${path}, which is a Docker Compose file`);
  return { manifests, envSecrets };
}

function readEnvSecret(argument: string): EnvSecret {
  const [, name, source] = /^([^=]+)=(.+)$/.exec(argument) ?? [];
  if (name === undefined || source === undefined)
    throw new ConfigError(
      `--secret: name the Secret that the file becomes, as in --secret myapp=${argument.replace('=', '') || '.env'}`,
    );

  let text: string;
  try {
    // This also decodes UTF-16, which Windows PowerShell writes.
    text = decodeText(readFileSync(source), { isDamaged: isDamagedOutsideComments });
  } catch (error) {
    throw new ConfigError(`--secret: cannot read ${source}: ${errorMessage(error)}`);
  }

  const values = parseEnvFile(text, source, process.env);
  // A failed export leaves an empty file, which would remove every key.
  if (values.size === 0) throw new ConfigError(`--secret: ${source} has no variables; add some, or omit the flag`);
  return { name, source, values };
}
