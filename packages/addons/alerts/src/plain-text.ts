/** Cuts a text to a number of UTF-8 bytes, between two characters. */
export function clip(text: string, bytesMax: number): string {
  const bytes = Buffer.from(text);
  if (bytes.length <= bytesMax) return bytes.toString();
  return `${new TextDecoder().decode(bytes.subarray(0, bytesMax - 3), { stream: true })}…`;
}

/** One line without colors and control characters, so that a workload's text cannot pose as a part of the message. */
export function plainLine(text: string, bytesMax: number): string {
  return clip(
    text
      .replace(/\p{Cc}\[[\d;]*m/gu, '')
      .replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, ' ')
      .trim(),
    bytesMax,
  );
}
