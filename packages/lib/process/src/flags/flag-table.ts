import { ConfigError } from '@flotilla/base';
import { type Command, Option } from 'commander';

/** The handling of upstream flags that a daemon does not implement. */
export interface FlagRule {
  readonly outcome: 'ignored' | 'rejected';
  /** Completes "--flag is ignored: …" or "--flag is not supported: …". */
  readonly reason: string;
  /** By flag name, the values that match the daemon's actual behavior and are accepted silently. */
  readonly flags: ReadonlyMap<string, readonly string[]>;
}

/**
 * The rules that ignore or reject upstream flags which a daemon does not implement. The first rule that names
 * a flag applies. Flags that the daemon declares itself are never looked up here.
 */
export type FlagTable = readonly FlagRule[];

/** A setting that was accepted and has no effect. */
export interface IgnoredSetting {
  /** The setting's name in the warning: a flag such as `--profiling`, a feature gate, or a configuration file field. */
  readonly setting: string;
  readonly reason: string;
}

/** @param file the file's name in the warnings */
export function unknownFields(file: string, paths: readonly string[]): readonly IgnoredSetting[] {
  return paths.map((path) => ({ setting: `${file}: field "${path}"`, reason: 'there is no such field; correct or remove it' }));
}

/**
 * Creates a rule for upstream flags that have no effect in Flotilla, and are each accepted with one warning.
 * Never list a flag that restricts access.
 * @param flags names separated by whitespace; `name=a|b` accepts the values `a` and `b` without a warning
 */
export function ignoredFlags(reason: string, flags: string): FlagRule {
  return { outcome: 'ignored', reason, flags: parseNames(flags) };
}

/**
 * Flags with which the daemon refuses to start.
 * @param flags as for `ignoredFlags`; `name=a|b` accepts the values `a` and `b`
 */
export function rejectedFlags(reason: string, flags: string): FlagRule {
  return { outcome: 'rejected', reason, flags: parseNames(flags) };
}

function parseNames(text: string): FlagRule['flags'] {
  const entries = text.match(/\S+/g) ?? [];
  return new Map(
    entries.map((entry) => {
      const [name = '', values] = entry.split(/=(.*)/);
      return [name, values?.split('|') ?? []];
    }),
  );
}

/**
 * A hidden option for an unimplemented upstream flag. It collects the values of a repeated flag, so that a
 * later value cannot hide a rejected one.
 */
class TableOption extends Option {
  readonly rule: FlagRule;

  constructor(name: string, rule: FlagRule) {
    super(`--${name} [value]`);
    this.rule = rule;
    this.hideHelp().preset('true');
    this.argParser((value, before: readonly string[] | undefined) => [...(before ?? []), value]);
  }
}

/** Declares the table's flags, and lists them with their reasons at the end of `--help`. Call it after the daemon's own flags. */
export function addFlagTable(command: Command, table: FlagTable): void {
  const declared = new Set(command.options.map((option) => option.name()));
  const help = { ignored: '', rejected: '' };
  for (const rule of table) {
    const flags = [...rule.flags].filter(([name]) => !declared.has(name));
    for (const [name] of flags) {
      declared.add(name);
      command.addOption(new TableOption(name, rule));
    }
    const lines = flags.map(([name, values]) => `    --${name}${values.length > 0 ? ` (unless ${values.join(' or ')})` : ''}\n`);
    if (lines.length > 0) help[rule.outcome] += `  ${rule.reason}:\n${lines.join('')}`;
  }
  if (help.ignored !== '') command.addHelpText('after', `\nIgnored, with a warning:\n${help.ignored}`);
  if (help.rejected !== '') command.addHelpText('after', `\nRejected:\n${help.rejected}`);
}

/**
 * Checks the unimplemented flags that were set, and returns those that are ignored.
 * @param origins by flag name, the configuration file field that set it, for use in messages
 * @throws ConfigError that names every rejected flag
 */
export function checkFlagTable(command: Command, origins: ReadonlyMap<string, string> = new Map()): readonly IgnoredSetting[] {
  const ignored: IgnoredSetting[] = [];
  const errors: string[] = [];
  for (const option of command.options) {
    if (!(option instanceof TableOption)) continue;
    const { outcome, reason, flags } = option.rule;
    const values: readonly string[] = command.getOptionValue(option.attributeName()) ?? [];
    if (values.every((value) => isHarmless(value, flags.get(option.name()) ?? []))) continue;
    const setting = origins.get(option.name()) ?? `--${option.name()}`;
    if (outcome === 'ignored') ignored.push({ setting, reason });
    else errors.push(`${setting} is not supported: ${reason}`);
  }
  if (errors.length > 0) throw new ConfigError(errors.join('\n'));
  return ignored;
}

/**
 * Whether an unimplemented flag's value is accepted silently: it is listed in `harmless` (in any spelling of
 * a boolean), or is empty, which Kubernetes treats as unset.
 */
function isHarmless(value: string, harmless: readonly string[]): boolean {
  const asBoolean = value.replace(/^(1|t|true)$/i, 'true').replace(/^(0|f|false)$/i, 'false');
  return value === '' || harmless.includes(value) || harmless.includes(asBoolean);
}
