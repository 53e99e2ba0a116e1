import { type Action, actions, type Condition, errnos, type Rule, refuse, type SeccompProfile } from './profile.js';
import { architectures, numbersOf } from './system-calls.js';

/** One of classic BPF, as in `struct sock_filter`. */
export interface Instruction {
  readonly code: number;
  /** Instructions to leave out where the comparison holds, and where it does not. */
  readonly jumpTrue: number;
  readonly jumpFalse: number;
  readonly value: number;
}

/** The kernel takes no longer ones. */
export const instructionsMax = 4_096;
const jumpMax = 255;

/** Instructions as `linux/bpf_common.h` puts them together. */
export const codes = {
  /** Loads 32 bits of `struct seccomp_data`. */
  load: 0x20,
  jump: 0x05,
  jumpEqual: 0x15,
  jumpGreater: 0x25,
  jumpGreaterOrEqual: 0x35,
  and: 0x54,
  return: 0x06,
} as const;

/** Where `struct seccomp_data` has what. */
const [numberOffset, architectureOffset, argumentsOffset] = [0, 4, 16];
/** Numbers from here on are those of x32, a third way to call an x86-64 kernel. */
const x32Bit = 0x4000_0000;

/** Defaults that are meant for calls to come, too. */
const permissive: readonly Action[] = [actions.allow, actions.log, actions.trace];

/**
 * Makes the program that the kernel asks about each system call: first the architecture, then a binary search by number.
 * @throws Error when the profile makes a program that is too long for the kernel
 */
export function compileFilter(profile: SeccompProfile): readonly Instruction[] {
  const program = [load(architectureOffset)];
  for (const name of profile.architectures) {
    const section = [load(numberOffset), ...search(verdicts(profile, numbersOf(name)))];
    program.push(jumpIf(codes.jumpEqual, architectures[name].audit, 1, 0), jump(section.length), ...section);
  }
  program.push(answer(actions.killProcess));
  if (program.length > instructionsMax)
    throw new Error(`the filter has ${program.length} instructions, and the kernel takes ${instructionsMax}`);
  return program;
}

/** What is to be done from one number on, up to the next one's. */
interface Verdict {
  readonly from: number;
  readonly code: readonly Instruction[];
}

function verdicts({ defaultAction, rules }: SeccompProfile, numbers: ReadonlyMap<string, number>): readonly Verdict[] {
  const byNumber = new Map<number, Rule[]>();
  for (const rule of rules) {
    for (const name of rule.names) {
      const number = numbers.get(name);
      if (number === undefined) continue;
      const others = byNumber.get(number);
      if (others === undefined) byNumber.set(number, [rule]);
      else others.push(rule);
    }
  }
  const result: Verdict[] = [];
  const add = (from: number, code: readonly Instruction[]) => {
    const before = result.at(-1)?.code;
    const isSame = code.length === 1 && before?.length === 1 && before[0]?.value === code[0]?.value; // a lone one is an answer
    if (!isSame) result.push({ from, code });
  };
  let next = 0;
  for (const [number, ofNumber] of [...byNumber].sort(([a], [b]) => a - b)) {
    if (number > next) add(next, [answer(defaultAction)]);
    add(number, decide(ofNumber, defaultAction));
    next = number + 1;
  }
  // Programs try newer calls than the profile knows and do without where the kernel has none; other refusals they take seriously.
  const isClosed = next > 0 && !permissive.includes(defaultAction & 0xffff_0000);
  add(next, [answer(isClosed ? refuse(errnos.ENOSYS) : defaultAction)]);
  add(x32Bit, [answer(refuse(errnos.ENOSYS))]);
  return result;
}

/** The code for one call. */
function decide(rules: readonly Rule[], defaultAction: Action): readonly Instruction[] {
  const effective = rules.filter(({ action }) => action !== defaultAction); // libseccomp leaves the others out, too
  const always = effective.find(({ conditions }) => conditions.length === 0);
  if (always !== undefined) return [answer(always.action)];
  return [...effective.flatMap(checkRule), answer(defaultAction)];
}

/** Answers when all conditions hold; else goes on behind itself. */
function checkRule({ action, conditions }: Rule): readonly Instruction[] {
  let code = [answer(action)];
  for (const condition of [...conditions].reverse()) code = [...check(condition, code.length), ...code];
  return code;
}

/** Goes on behind itself when the condition holds, else leaves out as many instructions more. Two halves of an argument are compared. */
function check({ argument, operator, value, valueTwo }: Condition, otherwise: number): readonly Instruction[] {
  const low = argumentsOffset + 8 * argument; // all architectures here are little-endian
  const [valueLow, valueHigh] = halves(value);
  const compare = (code: number, whenHigher: boolean, whenLower: boolean, whenTrue: boolean): readonly Instruction[] => {
    const to = (holds: boolean, left: number) => left + (holds ? 0 : otherwise);
    return [
      load(low + 4),
      jumpIf(codes.jumpGreater, valueHigh, to(whenHigher, 3), 0),
      jumpIf(codes.jumpEqual, valueHigh, 0, to(whenLower, 2)),
      load(low),
      jumpIf(code, valueLow, to(whenTrue, 0), to(!whenTrue, 0)),
    ];
  };
  switch (operator) {
    case 'EQ':
      return compare(codes.jumpEqual, false, false, true);
    case 'NE':
      return compare(codes.jumpEqual, true, true, false);
    case 'GT':
      return compare(codes.jumpGreater, true, false, true);
    case 'LE':
      return compare(codes.jumpGreater, false, true, false);
    case 'GE':
      return compare(codes.jumpGreaterOrEqual, true, false, true);
    case 'LT':
      return compare(codes.jumpGreaterOrEqual, false, true, false);
    case 'MASKED_EQ': {
      const [wantedLow, wantedHigh] = halves(valueTwo & value);
      return [
        ...[load(low + 4), and(valueHigh), jumpIf(codes.jumpEqual, wantedHigh, 0, otherwise + 3)],
        ...[load(low), and(valueLow), jumpIf(codes.jumpEqual, wantedLow, 0, otherwise)],
      ];
    }
  }
}

/** Finds the verdict for the number that is loaded. */
function search(list: readonly Verdict[]): readonly Instruction[] {
  const middle = list[list.length >> 1];
  if (middle === undefined || list.length === 1) return middle?.code ?? [];
  const lower = search(list.slice(0, list.length >> 1));
  const upper = search(list.slice(list.length >> 1));
  const leap = lower.length;
  const choice =
    leap <= jumpMax
      ? [jumpIf(codes.jumpGreaterOrEqual, middle.from, leap, 0)]
      : [jumpIf(codes.jumpGreaterOrEqual, middle.from, 0, 1), jump(leap)];
  return [...choice, ...lower, ...upper];
}

function halves(value: bigint): readonly [low: number, high: number] {
  return [Number(BigInt.asUintN(32, value)), Number(BigInt.asUintN(32, value >> 32n))];
}

const load = (offset: number) => instruction(codes.load, offset);
const and = (mask: number) => instruction(codes.and, mask);
const jump = (distance: number) => instruction(codes.jump, distance);
const answer = (action: Action) => instruction(codes.return, action);
const jumpIf = (code: number, value: number, jumpTrue: number, jumpFalse: number) =>
  instruction(code, value, jumpTrue, jumpFalse);

function instruction(code: number, value: number, jumpTrue = 0, jumpFalse = 0): Instruction {
  return { code, jumpTrue, jumpFalse, value };
}
