import { isInt64, isRecord, jsonText, parseJson } from '@flotilla/api';
import {
  type Action,
  actions,
  type Condition,
  defaultFlags,
  errnos,
  operators,
  type Rule,
  refuse,
  type SeccompProfile,
} from './profile.js';
import { type ArchitectureName, architectures } from './system-calls.js';

/** What a profile's `includes` and `excludes` ask about. */
export interface ProfileReader {
  /** Go's name, such as `amd64`. */
  readonly machine: string;
  /** What the machine's kernel can be called by, its own way first. */
  readonly architectures: readonly ArchitectureName[];
  /** `6.1.0-18-amd64` */
  readonly kernel: string;
  /** Whether the container has a capability, in setpriv(1)'s words. */
  has(capability: string): boolean;
}

type Members = Readonly<Record<string, unknown>>;

const errnoMax = 4_095;
const argumentMax = 5;

/**
 * Reads a profile in Docker's and runc's format.
 * @throws Error saying what is wrong with it
 */
export function readProfile(text: string, reader: ProfileReader): SeccompProfile {
  const profile = record(parseJson(text), 'the profile');
  if (profile['defaultAction'] === undefined) throw new Error('defaultAction is missing');
  return {
    defaultAction: actionOf(profile['defaultAction'], profile['defaultErrnoRet'], 'defaultAction'),
    architectures: architecturesOf(profile, reader),
    flags: flagsOf(profile['flags']),
    rules: list(profile['syscalls'], 'syscalls').flatMap((entry, i) => {
      const at = `syscalls[${i}]`;
      const call = record(entry, at);
      return applies(call, reader, at) ? rulesOf(call, at) : [];
    }),
  };
}

/** A rule, or one for each condition where several are about the same argument: runc has always taken them so. */
function rulesOf(call: Members, at: string): readonly Rule[] {
  const names = [...(call['name'] === undefined ? [] : [call['name']]), ...list(call['names'], `${at}.names`)].map((name) => {
    if (typeof name !== 'string' || name === '')
      throw new Error(`${at}: ${JSON.stringify(name)} is not the name of a system call`);
    return name;
  });
  const action = actionOf(call['action'], call['errnoRet'], `${at}.action`);
  const conditions = list(call['args'], `${at}.args`).map((entry, i) => conditionOf(entry, `${at}.args[${i}]`));
  const isRepeated = new Set(conditions.map(({ argument }) => argument)).size < conditions.length;
  return isRepeated
    ? conditions.map((condition) => ({ names, action, conditions: [condition] }))
    : [{ names, action, conditions }];
}

function actionOf(name: unknown, errno: unknown, at: string): Action {
  const data = errno === undefined || errno === null ? errnos.EPERM : whole(errno, errnoMax, `${at}: errno`);
  switch (name) {
    case 'SCMP_ACT_ALLOW':
      return actions.allow;
    case 'SCMP_ACT_ERRNO':
      return refuse(data);
    case 'SCMP_ACT_KILL':
    case 'SCMP_ACT_KILL_THREAD':
      return actions.killThread;
    case 'SCMP_ACT_KILL_PROCESS':
      return actions.killProcess;
    case 'SCMP_ACT_LOG':
      return actions.log;
    case 'SCMP_ACT_TRACE':
      return actions.trace + data;
    case 'SCMP_ACT_TRAP':
      return actions.trap;
    case 'SCMP_ACT_NOTIFY':
      throw new Error(`${at}: SCMP_ACT_NOTIFY needs an agent, which this runtime does not call`);
    default:
      throw new Error(`${at}: ${JSON.stringify(name)} is not an action`);
  }
}

function conditionOf(entry: unknown, at: string): Condition {
  const { index, value, valueTwo, op } = record(entry, at);
  const operator = operators.find((one) => `SCMP_CMP_${one}` === op);
  if (operator === undefined) throw new Error(`${at}.op: ${JSON.stringify(op)} is not a comparison`);
  return {
    argument: whole(index ?? 0, argumentMax, `${at}.index`),
    operator,
    value: unsigned(value, `${at}.value`),
    valueTwo: unsigned(valueTwo, `${at}.valueTwo`),
  };
}

/** The machine's own always, and others that the profile names. */
function architecturesOf(profile: Members, reader: ProfileReader): readonly ArchitectureName[] {
  const [own, ...others] = reader.architectures;
  const named = list(profile['architectures'], 'architectures');
  const map = list(profile['archMap'], 'archMap').map((entry, i) => record(entry, `archMap[${i}]`));
  if (named.length > 0 && map.length > 0) throw new Error('architectures and archMap cannot both be there');
  const ofMap = map
    .filter(({ architecture }) => architecture === own)
    .flatMap(({ subArchitectures }) => list(subArchitectures, 'archMap: subArchitectures'));
  const all = [...named, ...ofMap];
  for (const name of all)
    if (typeof name !== 'string' || !name.startsWith('SCMP_ARCH_'))
      throw new Error(`${JSON.stringify(name)} is not an architecture`);
  return own === undefined ? [] : [own, ...others.filter((name) => name in architectures && all.includes(name))];
}

function flagsOf(value: unknown): number {
  if (value === undefined || value === null) return defaultFlags;
  const bits = new Map<unknown, number>([
    ['SECCOMP_FILTER_FLAG_TSYNC', 0], // there is one thread
    ['SECCOMP_FILTER_FLAG_LOG', 2],
    ['SECCOMP_FILTER_FLAG_SPEC_ALLOW', 4],
  ]);
  return list(value, 'flags').reduce<number>((sum, flag) => {
    const bit = bits.get(flag);
    if (bit === undefined) throw new Error(`${JSON.stringify(flag)} is not a flag`);
    return sum | bit;
  }, 0);
}

/** Whether a rule is meant for this container and this machine. */
function applies(call: Members, reader: ProfileReader, at: string): boolean {
  const tests = (filter: unknown, name: string): readonly boolean[] => {
    const { arches, caps, minKernel } = filter === undefined || filter === null ? {} : record(filter, `${at}.${name}`);
    const machines = list(arches, `${at}.${name}.arches`);
    return [
      ...(machines.length === 0 ? [] : [machines.includes(reader.machine)]),
      ...list(caps, `${at}.${name}.caps`).map((capability) => reader.has(String(capability).toLowerCase().replace(/^cap_/, ''))),
      ...(minKernel === undefined ? [] : [isAtLeast(reader.kernel, String(minKernel), `${at}.${name}.minKernel`)]),
    ];
  };
  return (
    tests(call['includes'], 'includes').every((holds) => holds) && !tests(call['excludes'], 'excludes').some((holds) => holds)
  );
}

function isAtLeast(kernel: string, least: string, at: string): boolean {
  const [, major, minor] = /^(\d+)\.(\d+)/.exec(kernel) ?? [];
  const [, majorLeast, minorLeast] = /^(\d+)\.(\d+)$/.exec(least) ?? [];
  if (majorLeast === undefined) throw new Error(`${at}: ${JSON.stringify(least)} is not a version such as 4.8`);
  return Number(major) === Number(majorLeast) ? Number(minor) >= Number(minorLeast) : Number(major) > Number(majorLeast);
}

function record(value: unknown, at: string): Members {
  if (!isRecord(value)) throw new Error(`${at} is not an object`);
  return value;
}

/** Go writes an empty list as `null`. */
function list(value: unknown, at: string): readonly unknown[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) throw new Error(`${at} is not a list`);
  return value;
}

function whole(value: unknown, max: number, at: string): number {
  if (typeof value !== 'number' || !Number.isInteger(value) || value < 0 || value > max)
    throw new Error(`${at}: ${JSON.stringify(value)} is not a whole number from 0 to ${max}`);
  return value;
}

function unsigned(value: unknown, at: string): bigint {
  const given = value ?? 0;
  if (!isInt64(given) || given < 0) throw new Error(`${at}: ${jsonText(value)} is not a whole number from 0 to 2^63 - 1`);
  return BigInt(given);
}
