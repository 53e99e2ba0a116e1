import { isRecord, quantityValue } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';

/** On a small machine, the default reservation takes at most this share of the memory. */
const reservedFractionMax = 1 / 3;

interface DefaultReservation {
  /** `--default-reserved-memory`. */
  readonly quantity: string;
  readonly memoryBytes: number;
}

/**
 * The `kubeReserved.memory` of a node whose configuration reserves no memory.
 * @param fields the KubeletConfiguration's, with flags applied
 * @returns undefined if it reserves some
 * @throws ConfigError
 */
export function defaultReservedMemory(
  fields: Readonly<Record<string, unknown>>,
  { quantity, memoryBytes }: DefaultReservation,
): string | undefined {
  if (!/^\d+([KMG]i|[kMG])?$/.test(quantity))
    throw new ConfigError(`--default-reserved-memory: invalid quantity "${quantity}", want one such as 512Mi`);
  if ([fields['systemReserved'], fields['kubeReserved']].some((reserved) => isRecord(reserved) && 'memory' in reserved))
    return undefined;
  return `${Math.floor(Math.min(quantityValue(quantity), memoryBytes * reservedFractionMax) / 2 ** 20)}Mi`;
}
