/**
 * Where a reader is in each of many contexts, and one text for all of it.
 *
 * @module
 */

import { base64, unbase64 } from "../core/base64.ts";
import { ByteWriter } from "../core/byte-writer.ts";
import { resumeTokenBytes } from "../core/cursor.ts";
import { joinBytes } from "../core/join-bytes.ts";
import { unlessThrown } from "../core/unless-thrown.ts";
import { decodeUtf8, encodeUtf8 } from "../core/utf8.ts";
import { WireReader } from "../core/wire-reader.ts";

/** The last entry that a reader has: its cursor if that is known, else its number. */
export interface Position {
  readonly sequence: bigint;
  readonly token: Uint8Array | undefined;
}

/** Positions that were replaced, and are remembered for the cursors of earlier items. */
const formerMax = 4096;

/** The positions now, and what they were a while ago. */
export class ContextPositions {
  readonly #now: Map<string, Position>;
  /** What was replaced last, oldest first. */
  #former: (readonly [contextId: string, position: Position | undefined])[] = [];
  #forgotten = 0;

  constructor(positions: ReadonlyMap<string, Position> = new Map()) {
    this.#now = new Map(positions);
  }

  get all(): ReadonlyMap<string, Position> {
    return this.#now;
  }

  /** Names the positions as they are now, for `at`. */
  get version(): number {
    return this.#forgotten + this.#former.length;
  }

  set(contextId: string, position: Position): void {
    this.#former.push([contextId, this.#now.get(contextId)]);
    this.#now.set(contextId, position);
    if (this.#former.length < 2 * formerMax) return;
    this.#former = this.#former.slice(formerMax);
    this.#forgotten += formerMax;
  }

  /** Returns the positions of an earlier version. Throws RangeError if that was too long ago. */
  at(version: number): ReadonlyMap<string, Position> {
    if (version < this.#forgotten) {
      throw new RangeError(
        `this cursor is not known any more: ask for the cursor of an item before ${formerMax} others have come`,
      );
    }
    const positions = new Map(this.#now);
    for (const [contextId, position] of this.#former.slice(version - this.#forgotten).toReversed()) {
      if (position === undefined) positions.delete(contextId);
      else positions.set(contextId, position);
    }
    return positions;
  }
}

/** What a cursor stands for. */
export interface ContextsCursor {
  readonly positions: ReadonlyMap<string, Position>;
  /** True if other contexts that exist are to begin with their newest entry. */
  readonly onlyNew: boolean;
}

const format = 1;
const hashPrefixBytes = 8;

/**
 * Returns a cursor as text. Ids are in order, each without what it shares with the one before: a byte for the format, one for
 * `onlyNew`, and for each context the bytes shared, the bytes that follow, and its position as a resume token whose hash is left
 * out if it is not known.
 */
export function formatContextsCursor({ positions, onlyNew }: ContextsCursor): string {
  const writer = new ByteWriter().u8(format).u8(onlyNew ? 1 : 0);
  const ids = [...positions.keys()].map((id) => ({ id, bytes: encodeUtf8(id) }));
  ids.sort((a, b) => (a.id < b.id ? -1 : 1));
  let before: Uint8Array = new Uint8Array(0);
  for (const { id, bytes } of ids) {
    const { sequence = 0n, token } = positions.get(id) ?? {};
    let shared = 0;
    while (shared < before.length && before[shared] === bytes[shared]) shared += 1;
    number(writer, BigInt(shared));
    number(writer, BigInt(bytes.length - shared));
    writer.raw(bytes.subarray(shared));
    number(writer, sequence * 2n + (token === undefined ? 0n : 1n));
    if (token !== undefined) writer.raw(token.subarray(-hashPrefixBytes));
    before = bytes;
  }
  return base64(writer.copy()).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Tells if a text is a cursor that a server has made, of format 2: `record/ledger/order/order-cursor.ts`. */
export function isOrderCursor(text: string): boolean {
  return /^A[g-v][\w-]{53,}$/.test(text);
}

/** Returns what a cursor stands for. Throws TypeError for any other text. */
export function parseContextsCursor(text: string): ContextsCursor {
  const plain = text.replaceAll("-", "+").replaceAll("_", "/");
  const bytes = unbase64(plain.padEnd(Math.ceil(plain.length / 4) * 4, "="));
  const cursor = bytes?.[0] === format && unlessThrown(() => readCursor(new WireReader(bytes, 1)));
  if (cursor) return cursor;
  throw new TypeError(
    `after is ${JSON.stringify(text.slice(0, 64))}, which is no cursor of watchAll: give "now", or the cursor of an item`,
  );
}

function readCursor(reader: WireReader): ContextsCursor {
  const onlyNew = reader.take(1)[0] === 1;
  const positions = new Map<string, Position>();
  let before: Uint8Array = new Uint8Array(0);
  while (!reader.done) {
    const shared = reader.uint();
    if (shared > before.length) throw new RangeError("more is shared than there is");
    const id = joinBytes([before.subarray(0, shared), reader.bytes()]);
    const marked = reader.uint64(65);
    const sequence = marked / 2n;
    let token: Uint8Array | undefined;
    if (marked % 2n === 1n) {
      token = new Uint8Array(resumeTokenBytes);
      new DataView(token.buffer).setBigUint64(0, sequence);
      token.set(reader.take(hashPrefixBytes), resumeTokenBytes - hashPrefixBytes);
    }
    positions.set(decodeUtf8(id), { sequence, token });
    before = id;
  }
  return { positions, onlyNew };
}

/** Writes 7 bits a byte, the lowest first; all bytes but the last have their highest bit set. */
function number(writer: ByteWriter, value: bigint): void {
  let rest = value;
  for (; rest >= 128n; rest /= 128n) writer.u8(Number(rest % 128n) + 128);
  writer.u8(Number(rest));
}
