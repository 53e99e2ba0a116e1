// Sizes for people to read. The formats differ because some must match what another program prints.

const kibibyte = 2 ** 10;
const mebibyte = 2 ** 20;
const gibibyte = 2 ** 30;
const decimalUnits = ['B', 'kB', 'MB', 'GB', 'TB'];

/** Such as `1536 MiB`. A negative size, such as the room on an overfull disk, is `0 MiB`. */
export function mebibytesText(bytes: number): string {
  return `${Math.max(0, Math.round(bytes / mebibyte))} MiB`;
}

/** Such as `12.3 MiB` or `1.50 GiB`. GiB get one more decimal than MiB. */
export function binarySizeText(bytes: number, mebibyteDecimals: number): string {
  if (bytes < gibibyte) return `${(bytes / mebibyte).toFixed(mebibyteDecimals)} MiB`;
  return `${(bytes / gibibyte).toFixed(mebibyteDecimals + 1)} GiB`;
}

/** A Kubernetes quantity, such as `1536Mi`. */
export function mebibytesQuantity(bytes: number, round: (mebibytes: number) => number = Math.round): string {
  return `${round(bytes / mebibyte)}Mi`;
}

/** Like `mebibytesQuantity`, but a size below 1Mi is rounded up to Ki. */
export function sizeQuantity(bytes: number): string {
  return bytes < mebibyte ? `${Math.ceil(bytes / kibibyte)}Ki` : mebibytesQuantity(bytes);
}

/** Three digits and a decimal unit, as Docker and crictl write sizes: `56.7MB`. */
export function dockerSizeText(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1_000 && unit < decimalUnits.length - 1) {
    value /= 1_000;
    unit++;
  }
  return `${Number(value.toPrecision(3))}${decimalUnits[unit]}`;
}

/** A decimal unit, with one decimal below ten, as etcdctl writes sizes: `20 kB`, `1.4 MB`. */
export function etcdSizeText(bytes: number): string {
  if (bytes < 10) return `${bytes} B`;

  const unit = Math.min(decimalUnits.length - 1, Math.floor(Math.log10(bytes) / 3));
  const value = Math.floor((bytes / 1_000 ** unit) * 10 + 0.5) / 10;
  if (value < 10) return `${value.toFixed(1)} ${decimalUnits[unit]}`;

  // Go rounds a half to the even neighbor.
  const whole = value % 1 === 0.5 ? 2 * Math.round(value / 2) : Math.round(value);
  return `${whole} ${decimalUnits[unit]}`;
}
