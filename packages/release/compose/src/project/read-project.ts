import { dirname, resolve } from 'node:path';
import { ConfigError, errorMessage } from '@flotilla/base';
import { recordAt } from '@flotilla/records';
import { fileLimits, readLimited } from '@flotilla/system';
import { decodeYaml, parseConfig } from '@flotilla/yaml';
import type { Facts } from '../translate/facts.ts';
import { type Project, parseProject, withSingleDollars } from '../translate/model.ts';
import { ComposeProgram } from './compose-program.ts';
import { referencesOf, refuseCutPasswords, usesOf } from './variable-uses.ts';

interface ProjectFlags {
  readonly filename: readonly string[];
  readonly app?: string | undefined;
  readonly profile?: readonly string[];
  readonly variables?: readonly string[];
}

export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

export interface LoadedProject {
  readonly compose: ComposeProgram;
  readonly project: Project;
  readonly files: readonly SourceFile[];
  readonly directory: string;
  /** The variables that Compose has replaced by nothing. */
  readonly unset: readonly string[];
  /** Those from which `secrets` and `configs` take their content. */
  readonly variables: Readonly<Record<string, string>>;
  readonly uses: Facts['uses'];
  /** Compose's other warnings. */
  readonly warnings: readonly string[];
}

/** @throws ConfigError */
export async function readProject({ filename, app, profile = [], variables = [] }: ProjectFlags): Promise<LoadedProject> {
  const files = filename.map((path) => ({ path, text: readText(path) }));
  const flags = [
    ...filename.map((path) => `--file=${path}`),
    ...profile.map((name) => `--profile=${name}`),
    ...variables.map((path) => `--env-file=${path}`),
    ...(app === undefined ? [] : [`--project-name=${app}`]),
  ];

  // Each run of Compose takes a tenth of a second or more.
  const mayHaveExtensions = files.some(({ text }) => /x-fl|include|extends/i.test(text));
  const [compose, json, yaml, written] = await ComposeProgram.use(flags, (program) =>
    Promise.all([
      program,
      program.config('json'),
      mayHaveExtensions ? program.config('yaml') : undefined,
      readWritten(program, files),
    ]),
  );
  const project = withExtensions(parseProject(json.stdout), yaml?.stdout ?? '');
  if (Object.keys(project.services).length === 0)
    throw new ConfigError(`${filename.join(', ')} has no service that is turned on; add one, or pass --profile`);

  // Compose resolves these only when it starts a container, so have it interpolate them.
  const sources = [...Object.values(project.secrets ?? {}), ...Object.values(project.configs ?? {})];
  const contents = sources.flatMap(({ environment }) => environment || []);
  const directory = dirname(resolve(filename[0] ?? ''));
  const references = referencesOf({ project, directory }, written);
  const expressions = Object.fromEntries([
    // With this default, Compose warns of an unset variable only where the files give it none.
    ...[...references.values()].flat().map(({ name }) => [name, `\${${name}-}`]),
    ...contents.map((name) => [name, `\${${name}}`]),
  ]);
  const override = JSON.stringify({ 'x-values': expressions });
  const resolved = Object.keys(expressions).length > 0 && (await compose.config('json', { override }));
  const values: LoadedProject['variables'] = resolved ? Reflect.get(parseProject(resolved.stdout), 'x-values') : {};
  const { unset, warnings } = parseWarnings((resolved || json).stderr);
  refuseCutPasswords({ project, directory }, written, variables, unset);

  return {
    compose,
    project,
    files,
    directory,
    variables: Object.fromEntries(contents.map((name) => [name, values[name] ?? ''])),
    uses: usesOf({ project, directory }, written, references, values),
    unset,
    warnings,
  };
}

/** The project without interpolation. Early versions of Compose cannot give it if a number has a variable; then it is the files' text. */
async function readWritten(compose: ComposeProgram, files: readonly SourceFile[]): Promise<unknown> {
  const text = files.map((file) => file.text).join('\n');
  try {
    return JSON.parse((await compose.config('json', { interpolates: false })).stdout);
  } catch (error) {
    if (error instanceof ConfigError) return text;
    throw error;
  }
}

function readText(path: string): string {
  try {
    return decodeYaml(readLimited(path, fileLimits.manifest));
  } catch (error) {
    throw error instanceof ConfigError ? error : new ConfigError(`cannot read ${path}: ${errorMessage(error)}`);
  }
}

/** Compose's JSON lacks the `x-` keys of services and volumes, which only its YAML has. A misspelled `x-flotilla` is copied too. */
function withExtensions(project: Project, yaml: string): Project {
  if (!/x-fl/i.test(yaml)) return project;

  const model = parseConfig(withSingleDollars(yaml));
  const extended = <T>(section: 'services' | 'volumes', entries: Readonly<Record<string, T>> = {}) =>
    Object.fromEntries(
      Object.entries(entries).map(([name, entry]) => {
        const extensions = Object.entries(recordAt(model, section, name)).filter(([key]) => /^x-fl/i.test(key));
        return [name, { ...entry, ...Object.fromEntries(extensions) }];
      }),
    );
  return { ...project, services: extended('services', project.services), volumes: extended('volumes', project.volumes) };
}

/** Only the text of a warning says that a variable is not set. */
function parseWarnings(stderr: string): Pick<LoadedProject, 'unset' | 'warnings'> {
  const lines = stderr.split('\n').map((line) =>
    line
      .replace(/^.*?level=\w+ msg="(.*)"$/, '$1')
      .replaceAll('\\"', '"')
      .trim(),
  );
  const unsetIn = (line: string) => /The "(.+)" variable is not set/.exec(line)?.[1];
  const warnings = lines.filter((line) => line !== '' && unsetIn(line) === undefined && !line.includes('`version` is obsolete'));
  return { unset: lines.flatMap((line) => unsetIn(line) ?? []), warnings: [...new Set(warnings)] };
}
