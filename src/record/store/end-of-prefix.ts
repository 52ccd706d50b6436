/** Returns the first bytes after every id that begins with `prefix`. 0xff begins no UTF-8 text. */
export function endOfPrefix(prefix: Uint8Array): Uint8Array {
  const end = prefix.slice();
  const last = end.at(-1);
  if (last === undefined) return new Uint8Array([0xff]);
  end[end.length - 1] = last + 1;
  return end;
}
