/**
 * Numbers as the manual writes them. None is rounded.
 *
 * @module
 */

const KiB = 1024;
export const MiB = 1024 * KiB;

export function count(value: number): string {
  return value.toLocaleString("en-US");
}

export function size(bytes: number): string {
  if (bytes % MiB === 0) return `${count(bytes / MiB)} MiB`;
  return bytes > KiB && bytes % KiB === 0 ? `${count(bytes / KiB)} KiB` : `${count(bytes)} bytes`;
}

export function time(ms: number): string {
  if (ms > 60_000 && ms % 60_000 === 0) return `${count(ms / 60_000)} minutes`;
  return ms % 1000 === 0 ? `${count(ms / 1000)} s` : `${count(ms)} ms`;
}

export function power(value: bigint): string {
  const exponent = value.toString(2).length - 1;
  return value === 2n ** BigInt(exponent) ? `2^${exponent}` : value.toLocaleString("en-US");
}
