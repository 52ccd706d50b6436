/**
 * Rows in text format, as the same values that Bun's client returns. Types that the ledger does not select stay text.
 *
 * @module
 */

export type Decoder = (text: string) => unknown;

/** Of a column's description: the table and the column's number come before the type, and its size, modifier and format after. */
const column = { typeAt: 6, bytes: 18 };

/** By the OID of the type. */
const decoders: Readonly<Record<number, Decoder>> = {
  16: (text) => text === "t",
  17: (text) => Buffer.from(text.slice(2), "hex"),
  20: BigInt,
  21: Number,
  23: Number,
  1009: itemsOf,
  1016: (text) => itemsOf(text).map((item) => (item === null ? null : BigInt(item))),
};

/** Takes the body of a RowDescription. */
export function decodersOf(body: Buffer): Decoder[] {
  let at = 2;
  return Array.from({ length: body.readInt16BE(0) }, () => {
    const afterName = body.indexOf(0, at) + 1;
    at = afterName + column.bytes;
    return decoders[body.readUInt32BE(afterName + column.typeAt)] ?? String;
  });
}

/** Takes the body of a DataRow. */
export function rowOf(body: Buffer, columns: readonly Decoder[]): unknown[] {
  let at = 2;
  return columns.map((decode) => {
    const length = body.readInt32BE(at);
    at += 4 + Math.max(0, length);
    return length < 0 ? null : decode(body.toString("utf8", at - length, at));
  });
}

/** Reads an array of one dimension. */
function itemsOf(text: string): (string | null)[] {
  return Array.from(text.matchAll(/"((?:[^"\\]|\\.)*)"|[^{},]+/gs), ([item, quoted]) => {
    if (quoted !== undefined) return quoted.replaceAll(/\\(.)/gs, "$1");
    return item === "NULL" ? null : item;
  });
}
