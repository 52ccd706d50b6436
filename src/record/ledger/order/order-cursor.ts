/**
 * The cursor of a follower: its position in the commit order of each node, as text for addresses and event ids.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import { hex } from "../../../core/hex.ts";
import { refused } from "../../../core/reasons.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";

/** A position in one commit order. */
export interface OrderMark {
  /** {@link shortId} of the order. */
  readonly orderId: string;
  readonly position: number;
  /**
   * The first bytes of the content hash of the entry at `position`, which differ in a ledger that was rolled back and has grown
   * again. All zero if the position has no entry that can be read.
   */
  readonly hashPrefix: Uint8Array;
}

/** The follower has every entry up to this position in the order of one node. */
export interface NodeMark extends OrderMark {
  /** {@link shortId} of the node. */
  readonly nodeId: string;
  /** No entry up to `position` has a later time, in milliseconds of the Unix epoch. 0 if the times were not read. */
  readonly newestMs: number;
  /** The follower also has those entries up to the position `through` that are older than `beforeMs`. */
  readonly handled?: { readonly through: number; readonly beforeMs: number } | undefined;
}

const idBytes = 8;
export const hashPrefixBytes = 8;
export const noHashPrefix: Uint8Array = new Uint8Array(hashPrefixBytes);

/** Format 1 is the client's, with a position for each context: `client/context-positions.ts`. */
const format = 2;
const headerBytes = 5;
const numberBytes = 6;
const at = { nodeId: 0, orderId: 8, hashPrefix: 16, position: 24, newestMs: 30 };
const markBytes = 36;
const nodesMax = 1024;
/** Tells the mark that stands for `handled`. It has another node id, so that version 0.7.0 takes it for that of a departed node. */
const handledHashPrefix = new Uint8Array(hashPrefixBytes).fill(0xfe);
export const markNumberMax: number = 2 ** (8 * numberBytes) - 1;

/** Returns the last 8 bytes of a random id as hexadecimal digits. */
export function shortId(id: Uint8Array | string): string {
  return (typeof id === "string" ? id : hex(id)).slice(-2 * idBytes).padStart(2 * idBytes, "0");
}

/** Writes and reads the cursors of one prefix: a byte for the format, a hash of the prefix, and 36 bytes for each node. */
export class OrderCursors {
  readonly #prefix: string;
  readonly #prefixHash: number;

  constructor(prefix: string) {
    this.#prefix = prefix;
    this.#prefixHash = fnv1a(encodeUtf8(prefix));
  }

  format(given: readonly NodeMark[]): string {
    const marks = given.some(({ handled }) => handled !== undefined) ? given.flatMap(withHandledMark) : given;
    const bytes = new Uint8Array(headerBytes + marks.length * markBytes);
    bytes[0] = format;
    writeNumber(bytes, 1, 4, this.#prefixHash);
    let start = headerBytes;
    for (const mark of marks) {
      bytes.subarray(start + at.nodeId).setFromHex(mark.nodeId + mark.orderId);
      bytes.set(mark.hashPrefix, start + at.hashPrefix);
      writeNumber(bytes, start + at.position, numberBytes, mark.position);
      writeNumber(bytes, start + at.newestMs, numberBytes, mark.newestMs);
      start += markBytes;
    }
    return bytes.toBase64({ alphabet: "base64url", omitPadding: true });
  }

  /** Throws INVALID_ARGUMENT naming `field` for any other text, and for a cursor of another prefix. */
  parse(text: string, field: string): NodeMark[] {
    const facts = { field, value: text.slice(0, 64) };
    const bytes = decoded(text);
    const count = (bytes.length - headerBytes) / markBytes;
    const isShaped = bytes[0] === format && Number.isInteger(count) && count >= 1;
    const marks = Array.from({ length: isShaped ? count : 0 }, (_, index) =>
      readMark(bytes.subarray(headerBytes + index * markBytes)),
    );
    if (!isShaped || new Set(marks.map(({ nodeId }) => nodeId)).size < count)
      throw refused("CURSOR_INVALID", `${field} ${quote(facts.value)} is no cursor of many contexts`, facts);
    if (readNumber(bytes, 1, 4) !== this.#prefixHash)
      throw refused(
        "POSITION_OUTSIDE_PREFIX",
        `${field} is a cursor of another prefix than ${quote(this.#prefix)}`,
        { ...facts, remedy: "use the prefix that the cursor was made for, or begin without a cursor" },
      );
    return foldHandled(marks);
  }
}

function withHandledMark(mark: NodeMark): NodeMark[] {
  const { nodeId, orderId, handled } = mark;
  if (handled === undefined) return [mark];
  const range = { position: handled.through, newestMs: handled.beforeMs, hashPrefix: handledHashPrefix };
  return [mark, { nodeId: complementOf(nodeId), orderId, ...range }];
}

function foldHandled(all: readonly NodeMark[]): NodeMark[] {
  const { marks = [], ranges = [] } = Object.groupBy(all, ({ hashPrefix }) =>
    sameBytes(hashPrefix, handledHashPrefix) ? "ranges" : "marks",
  );
  const rangeOf = new Map(ranges.map((range) => [complementOf(range.nodeId), range]));
  return marks.map((mark) => {
    const range = rangeOf.get(mark.nodeId);
    return range?.orderId !== mark.orderId
      ? mark
      : { ...mark, handled: { through: range.position, beforeMs: range.newestMs } };
  });
}

function complementOf(id: string): string {
  return hex(Uint8Array.fromHex(id).map((byte) => ~byte));
}

/** Returns the marks up to which all of these followers have come. An order that one of them has not begun gets none. */
export function earliestMarks([first = [], ...others]: readonly (readonly NodeMark[])[]): NodeMark[] {
  return first.flatMap((mark) => {
    const isOfOrder = ({ nodeId, orderId }: NodeMark): boolean =>
      nodeId === mark.nodeId && orderId === mark.orderId;
    const alike = others.flatMap((marks) => marks.filter(isOfOrder));
    if (alike.length < others.length) return [];
    const earliest = alike.reduce((least, other) => (other.position < least.position ? other : least), mark);
    return { ...earliest, handled: undefined };
  });
}

/** Returns no bytes for a text that is too long, or no base64url. */
function decoded(text: string): Uint8Array {
  const isPlausible =
    text.length <= 2 * nodesMax * markBytes && text.length % 4 !== 1 && /^[\w-]*$/.test(text);
  return Uint8Array.fromBase64(isPlausible ? text : "", { alphabet: "base64url" });
}

function readMark(bytes: Uint8Array): NodeMark {
  return {
    nodeId: hex(bytes.subarray(at.nodeId, at.nodeId + idBytes)),
    orderId: hex(bytes.subarray(at.orderId, at.orderId + idBytes)),
    hashPrefix: bytes.slice(at.hashPrefix, at.hashPrefix + hashPrefixBytes),
    position: readNumber(bytes, at.position, numberBytes),
    newestMs: readNumber(bytes, at.newestMs, numberBytes),
  };
}

/** Big-endian. */
function writeNumber(bytes: Uint8Array, start: number, length: number, value: number): void {
  for (let index = start + length - 1, rest = value; index >= start; index -= 1) {
    bytes[index] = rest % 256;
    rest = Math.floor(rest / 256);
  }
}

function readNumber(bytes: Uint8Array, start: number, length: number): number {
  return bytes.subarray(start, start + length).reduce((value, byte) => value * 256 + byte, 0);
}

/** The 32-bit FNV-1a hash. */
function fnv1a(bytes: Uint8Array): number {
  return bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01_00_01_93), 0x81_1c_9d_c5) >>> 0;
}
