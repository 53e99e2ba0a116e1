/** Finds the variables that each service uses. Compose's own model has only the results of their interpolation. */

import { relative, resolve } from 'node:path';
import { isRecord } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { fieldAt, listAt, recordAt, textAt } from '@flotilla/records';
import type { VariableUse } from '../translate/facts.ts';
import type { Project, Service } from '../translate/model.ts';
import { readHostPath } from './host-paths.ts';

/** A use of a variable whose value only Compose knows. */
export interface Reference extends Omit<VariableUse, 'hasValue'> {
  /** The default that it states. */
  readonly fallback?: string | undefined;
}

interface Located {
  readonly project: Project;
  readonly directory: string;
}

/** Matches `$$` too, so that the name after it is skipped. */
const reference = /\$\$|\$([A-Za-z_]\w*)|\$\{([A-Za-z_]\w*)(?::?-([^${}]*)\})?/g;

/**
 * @param written the project without interpolation, or else the text of its files
 * @returns them by service
 */
export function referencesOf({ project, directory }: Located, written: unknown): ReadonlyMap<string, readonly Reference[]> {
  const entries = Object.entries(project.services).map(([name, service]) => {
    if (typeof written === 'string') return [name, referencesIn(written, '')] as const;

    const { environment, ...keys } = recordAt(written, 'services', name);
    const granted = (['secrets', 'configs'] as const).flatMap((kind) =>
      (service[kind] ?? []).flatMap(({ source }): readonly Reference[] => {
        const variable = project[kind]?.[source]?.environment;
        return variable ? [{ name: variable, key: kind }] : referencesIn(fieldAt(written, kind, source), kind);
      }),
    );
    const files = envFilesOf(keys, directory).filter(({ isRaw }) => !isRaw);
    const ofFiles = new Map(files.flatMap(({ text }) => assignmentsIn(text ?? '')));
    const references = [
      ...[...new Map([...ofFiles, ...entriesOf(environment)])].flatMap(([target, value]) =>
        referencesIn(value, 'environment')
          // A line of an `env_file` may use an earlier one.
          .filter((one) => value !== ofFiles.get(target) || one.name === target || !ofFiles.has(one.name))
          .map((one) => ({ ...one, target })),
      ),
      ...Object.entries(keys).flatMap(([key, value]) => referencesIn(value, key)),
      ...referencesIn(fieldAt(keys, 'x-flotilla', 'passwords'), 'passwords'),
      ...granted,
    ];
    return [name, references] as const;
  });
  return new Map(entries);
}

/** @param values those of the referenced variables */
export function usesOf(
  { project, directory }: Located,
  written: unknown,
  references: ReadonlyMap<string, readonly Reference[]>,
  values: Readonly<Record<string, string>>,
): Readonly<Record<string, readonly VariableUse[]>> {
  const entries = Object.entries(project.services).map(([name, service]) => {
    const interpolated = (references.get(name) ?? []).map(({ fallback, ...use }) => ({
      ...use,
      hasValue: !['', undefined, fallback].includes(values[use.name]),
    }));
    const own = fieldAt(written, 'services', name);
    return [name, [...interpolated, ...passedOn(service, own), ...wholeFiles(own, directory)]] as const;
  });
  return Object.fromEntries(entries);
}

/**
 * Compose takes the end of `pa$sword` for a variable, also in `.env`. So this must come before anything that prints or stores `unset`.
 * @param variableFiles those that take the place of `.env`
 * @throws ConfigError
 */
export function refuseCutPasswords(
  { project, directory }: Located,
  written: unknown,
  variableFiles: readonly string[],
  unset: readonly string[],
): void {
  if (unset.length === 0) return;

  const paths = variableFiles.length > 0 ? variableFiles.map((path) => resolve(path)) : ['.env'];
  const lines = new Map(envFilesOf({ env_file: paths }, directory).flatMap(({ text }) => assignmentsIn(text ?? '')));
  const namesIn = (value: unknown) => referencesIn(value, '').map(({ name }) => name);
  const isCut = (password: unknown) => {
    const names = new Set(namesIn(password));
    for (const name of names) for (const inner of namesIn(lines.get(name))) names.add(inner);
    // A variable that is the whole password may be named, and the translation does that.
    const [, whole] = /^\$\{?(\w+)\}?$/.exec(String(password)) ?? [];
    return unset.some((name) => name !== whole && names.has(name));
  };

  for (const name of Object.keys(project.services))
    for (const [user, password] of Object.entries(recordAt(written, 'services', name, 'x-flotilla', 'passwords')))
      if (isCut(password))
        throw new ConfigError(
          `services.${name}.x-flotilla.passwords.${user} would be cut short, because Compose takes a $ in it for a variable that is not set. ` +
            'In a file of variables such as .env, put the value in single quotes. In a Compose file, write $$ for each $',
        );
}

/** The variables for which the file has no value: those of the owner's shell, and those of an `env_file`. */
function passedOn({ environment = {} }: Service, written: unknown): readonly VariableUse[] {
  const stated = entriesOf(fieldAt(written, 'environment'));
  return Object.entries(environment).flatMap(([name, value]) =>
    (stated.get(name) ?? null) === null ? { name, target: name, key: 'environment', hasValue: Boolean(value) } : [],
  );
}

/** The owner may delete a line of an `env_file`. If none is left, the file is missing or an export has failed. */
function wholeFiles(written: unknown, directory: string): readonly VariableUse[] {
  return envFilesOf(written, directory).map(({ name, text }) => ({
    name,
    key: 'env_file',
    hasValue: text === undefined || /^\s*[^#\s]/m.test(text),
  }));
}

/** The text of a missing file is empty, and that of one which cannot be read here is undefined. */
function envFilesOf(written: unknown, directory: string) {
  return listAt(written, 'env_file').flatMap((entry) => {
    const path = resolve(directory, textAt(entry, 'path') ?? String(entry));
    if (relative(directory, path).includes('$')) return [];

    const { entries, obstacle, read } = readHostPath(path);
    const content = () => Buffer.concat(entries.slice(0, 1).flatMap((file) => [...read(file)]));
    const text = obstacle === undefined ? new TextDecoder().decode(content()) : undefined;
    return { name: `./${relative(directory, path)}`, text, isRaw: textAt(entry, 'format') === 'raw' };
  });
}

/** The name and the text of each line. Compose interpolates nothing between single quotes, and no `\$`. */
function assignmentsIn(text: string): readonly (readonly [string, unknown])[] {
  const lines = text.matchAll(/^\s*(?:export\s+)?([\w.-]+)[ \t]*[=:][ \t]*(?:'[^']*'|("(?:\\.|[^"\\])*"|.*?(?= #|$)))/gm);
  return [...lines].map(([, name = '', value]) => [name, value?.replaceAll(/\\./g, ' ')]);
}

function referencesIn(value: unknown, key: string): readonly Reference[] {
  if (typeof value === 'object' && value !== null) return Object.values(value).flatMap((inner) => referencesIn(inner, key));
  if (typeof value !== 'string') return [];
  return [...value.matchAll(reference)].flatMap(([, plain, name = plain, fallback]) =>
    name === undefined ? [] : { name, key, fallback },
  );
}

/** `environment` is a mapping, or a list of `NAME=VALUE`. A name without a value has null. */
function entriesOf(environment: unknown): ReadonlyMap<string, unknown> {
  if (isRecord(environment)) return new Map(Object.entries(environment));
  const items = Array.isArray(environment) ? environment : [];
  return new Map(
    items.map((item) => {
      const [, name = '', value = null] = /^([^=]*)(?:=(.*))?$/s.exec(String(item)) ?? [];
      return [name, value];
    }),
  );
}
