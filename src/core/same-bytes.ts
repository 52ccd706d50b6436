/** Tells whether two arrays hold the same bytes. Not for secrets: the time depends on the content. */
export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  // Several times as fast as every() on a payload of megabytes.
  for (let i = 0; i < a.length; i += 1) if (a[i] !== b[i]) return false;
  return true;
}
