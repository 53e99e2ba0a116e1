import { type DiskSpace, defaultReserve, noSpace, parseGoDuration, quantityValue } from '@flotilla/api';
import type { KubeletSettings } from './kubelet-configuration.ts';

/** Eviction signals, each with its node condition and the resource name used in messages. */
export const signals = {
  'memory.available': { condition: 'MemoryPressure', resource: 'memory' },
  'allocatableMemory.available': { condition: 'MemoryPressure', resource: 'memory' },
  'nodefs.available': { condition: 'DiskPressure', resource: 'ephemeral-storage' },
  'nodefs.inodesFree': { condition: 'DiskPressure', resource: 'inodes' },
  'imagefs.available': { condition: 'DiskPressure', resource: 'ephemeral-storage' },
  'imagefs.inodesFree': { condition: 'DiskPressure', resource: 'inodes' },
  'pid.available': { condition: 'PIDPressure', resource: 'pids' },
} as const;

export type Signal = keyof typeof signals;
export type PressureCondition = (typeof signals)[Signal]['condition'];
export type StarvedResource = (typeof signals)[Signal]['resource'];

/** An absolute quantity, a fraction of the capacity, or the default reserve of a disk. */
type Amount = { readonly value: number } | { readonly fraction: number } | { readonly reserve: keyof DiskSpace };

/** An eviction threshold. It is met when less than `least` is available. */
export interface Threshold {
  readonly signal: Signal;
  readonly least: Amount;
  /** A hard threshold evicts immediately and ignores the pod's termination grace period. */
  readonly hard: boolean;
  /** How long the threshold must be met before pods are evicted. */
  readonly graceMs: number;
  /** Eviction continues until this much more than `least` is available. */
  readonly minimumReclaim: Amount | undefined;
}

type EvictionSettings = Pick<
  KubeletSettings,
  'evictionHard' | 'evictionSoft' | 'evictionSoftGracePeriod' | 'evictionMinimumReclaim' | 'mergeDefaultEvictionSettings'
>;

/**
 * @param defaults default `evictionHard` values, used for omitted signals if
 * `mergeDefaultEvictionSettings` is set
 * @throws RangeError
 */
export function readThresholds(settings: EvictionSettings, defaults: Readonly<Record<string, string>>): readonly Threshold[] {
  const { evictionHard, evictionSoft, evictionSoftGracePeriod, evictionMinimumReclaim, mergeDefaultEvictionSettings } = settings;
  for (const signal of [...Object.keys(evictionSoftGracePeriod), ...Object.keys(evictionMinimumReclaim)])
    if (!isDerivedSignal(signal)) signalOf(signal);
  const make = (name: string, text: string, hard: boolean): Threshold[] => {
    if (isDerivedSignal(name)) return [];
    const signal = signalOf(name);
    if (text === '0%' || text === '100%') return []; // these values disable the threshold
    const reclaim = evictionMinimumReclaim[signal];
    const { condition, resource } = signals[signal];
    const isReserve = hard && condition === 'DiskPressure' && !Object.hasOwn(evictionHard, signal);
    return [
      {
        signal,
        least: isReserve
          ? { reserve: resource === 'inodes' ? 'files' : 'bytes' }
          : positive(text, `eviction threshold ${signal} must be positive: ${text}`),
        hard,
        graceMs: hard ? 0 : graceOf(signal, evictionSoftGracePeriod[signal]),
        minimumReclaim: reclaim === undefined ? undefined : amountOf(reclaim),
      },
    ];
  };
  const hard = mergeDefaultEvictionSettings ? { ...defaults, ...evictionHard } : evictionHard;
  return [
    ...Object.entries(hard).flatMap(([signal, text]) => make(signal, text, true)),
    ...Object.entries(evictionSoft).flatMap(([signal, text]) => make(signal, text, false)),
  ];
}

/** As in Kubernetes, `containerfs` has the thresholds of the file system that it is on, and its own are ignored. */
export function isDerivedSignal(name: string): boolean {
  return name === 'containerfs.available' || name === 'containerfs.inodesFree';
}

export function absoluteAmount(amount: Amount, capacity: number): number {
  if ('reserve' in amount) return Math.floor(defaultReserve({ ...noSpace, [amount.reserve]: capacity })[amount.reserve]);
  return 'value' in amount ? amount.value : Math.floor(capacity * amount.fraction);
}

/** Whether it is a disk's default threshold, rather than one that the owner has set. */
export function isDefaultReserve({ least }: Threshold): boolean {
  return 'reserve' in least;
}

function signalOf(name: string): Signal {
  if (!Object.hasOwn(signals, name)) throw new RangeError(`unsupported eviction signal ${name}`);
  return name as Signal; // The cast is safe, because the name was validated above.
}

function positive(text: string, problem: string): Amount {
  const amount = amountOf(text);
  if (!(('value' in amount ? amount.value : amount.fraction) > 0)) throw new RangeError(problem);
  return amount;
}

function amountOf(text: string): Exclude<Amount, { reserve: unknown }> {
  return text.endsWith('%') ? { fraction: Number(text.slice(0, -1)) / 100 } : { value: quantityValue(text) };
}

function graceOf(signal: Signal, text: string | undefined): number {
  if (text === undefined) throw new RangeError(`grace period must be specified for the soft eviction threshold ${signal}`);
  return parseGoDuration(text);
}
