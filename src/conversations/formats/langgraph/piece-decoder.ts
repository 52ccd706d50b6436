/**
 * The savers join the last pieces of a growing list into one, so a long thread stores each message more often than a short one.
 * Only the new end of such a piece is decoded.
 *
 * @module
 */

import { piecesMax } from "../../../adapters/langgraph/pieces.ts";
import { joinBytes } from "../../../client/split-value.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import type { StoredValue } from "../format-reader.ts";
import { type ChannelItem, decoded, itemsIn } from "./values.ts";

interface ListPiece {
  /** Its JSON without the brackets. */
  readonly body: Uint8Array;
  readonly items: readonly ChannelItem[];
}

const [opening, comma, closing] = new TextEncoder().encode("[,]");

export class PieceDecoder {
  /** By namespace and channel, oldest first. */
  readonly #recent = new Map<string, readonly ListPiece[]>();

  /** Returns undefined if the value cannot be decoded. */
  itemsOf(channel: string, value: StoredValue): readonly ChannelItem[] | undefined {
    const { key, metadata, payload } = value;
    const isList =
      (metadata["type"] ?? "json") === "json" && payload[0] === opening && payload.at(-1) === closing;
    const name = key.slice(0, key.lastIndexOf(":"));
    const recent = isList ? (this.#recent.get(name) ?? []) : [];
    const [kept, joined]: [ListPiece[], ListPiece[]] = [[], []];
    let start = 1;
    for (const piece of recent) {
      const end = start + piece.body.length;
      const isNext = payload[end] === comma && sameBytes(payload.subarray(start, end), piece.body);
      (isNext ? joined : kept).push(piece);
      if (isNext) start = end + 1;
    }
    const rest = start === 1 ? payload : joinBytes([payload.subarray(0, 1), payload.subarray(start)]);
    const content = decoded({ ...value, payload: rest });
    if (content === undefined) return undefined;
    const items = [...joined.flatMap((piece) => piece.items), ...itemsIn(channel, content)];
    if (isList && items.length > 0)
      this.#recent.set(name, [...kept, { body: payload.slice(1, -1), items }].slice(-piecesMax));
    return items;
  }
}
