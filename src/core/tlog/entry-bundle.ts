/** Returns the records of an entry bundle, in which each has its u16 length in front. [C2SP tlog-tiles](https://c2sp.org/tlog-tiles) */
export function recordsOfBundle(bytes: Uint8Array): Uint8Array[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const records: Uint8Array[] = [];
  for (let at = 0; at + 2 <= bytes.length;) {
    const end = at + 2 + view.getUint16(at);
    records.push(bytes.subarray(at + 2, end));
    at = end;
  }
  return records;
}
