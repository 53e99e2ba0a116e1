import type { Command } from 'commander';

/** The commands that kubectl has too. */
export const kubectlCommands: readonly string[] = ['apply', 'delete', 'get', 'logs'];

/** Rewrites the spellings of kubectl that commander lacks: `-n=shop`, `--all=true` and `--wait=false`. */
export function fromKubectlSyntax(command: Command, args: readonly string[]): string[] {
  const optionOf = (flag: string | undefined) => flag && command.options.find(({ short, long }) => [short, long].includes(flag));
  const takesValue = (flag: string | undefined) => command.options.some((option) => option.required && option === optionOf(flag));

  const end = args.includes('--') ? args.indexOf('--') : args.length;
  return args.flatMap((arg, index) => {
    if (index >= end) return [arg];
    const [, flag, value = ''] = /^(-\w|--[\w-]+)=(.*)$/s.exec(arg) ?? [];
    if (flag === undefined || takesValue(args[index - 1])) return [arg];
    if (takesValue(flag)) return flag.startsWith('--') ? [arg] : [flag, value];

    if (!['true', 'false'].includes(value)) return [arg];
    const negated = `--no-${flag.slice(2)}`;
    const [wanted, opposite] = value === 'true' ? [flag, negated] : [negated, flag];
    if (optionOf(wanted)) return [wanted];

    // The value is the default. If another argument sets the opposite, commander rejects this one.
    const option = optionOf(opposite);
    const isContradicted = args.some((other) => other !== arg && (other.startsWith(`${flag}=`) || optionOf(other) === option));
    return option && !isContradicted ? [] : [arg];
  });
}
