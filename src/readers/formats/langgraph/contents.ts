/**
 * Decodes what one entry has of one channel.
 *
 * @module
 */

import { sharedBytesMax, sharedType, type SharedValue } from "../../../adapters/langgraph/shared-value.ts";
import type { Json } from "../../../core/json-view.ts";
import { jsonOf, type Source } from "../../message.ts";
import type { StoredValue } from "../format-reader.ts";
import { parseJson, timeNsOf } from "../values.ts";
import type { ChatChannel } from "./chat-channel.ts";
import type { Lists } from "./lists.ts";
import type { Pieces, Place } from "./pieces.ts";
import { Beginning, segmentsOf, sharedValueOf, storedRestOf } from "./shared-value.ts";
import type { Content, Step } from "./steps.ts";
import { decoded, isJsonList, typeOf, unwrapped } from "./values.ts";

const rawBytesMax = 4 * 2 ** 20;
const bytesPerNamedPiece = 16;

/** A method returns undefined if the entry cannot be decoded. */
export class Contents {
  readonly #lists: Lists;
  readonly #pieces: Pieces;
  readonly #chat: ChatChannel;
  /** Each has its own limit, so that subgraphs do not displace the root graph's values. */
  readonly #rawBytes = { root: 0, subgraphs: 0 };
  #namedPieces = 0;

  constructor(lists: Lists, pieces: Pieces, chat: ChatChannel) {
    this.#lists = lists;
    this.#pieces = pieces;
    this.#chat = chat;
  }

  get keptBytes(): number {
    return this.#rawBytes.root + this.#rawBytes.subgraphs + bytesPerNamedPiece * this.#namedPieces;
  }

  ofWrite(step: Step, channel: string, entry: StoredValue): Content | undefined {
    const place = { namespace: step.namespace, channel };
    if (typeOf(entry) === sharedType) return this.#ofShared(place, entry, step);
    return this.#ofPlain(place, entry, step.namespace === "");
  }

  ofPiece(place: Place, entry: StoredValue): Content | undefined {
    if (typeOf(entry) === sharedType) return this.#ofShared(place, entry);
    // The root graph may borrow a subgraph's list.
    return this.#ofPlain(place, entry, place.namespace === "" || isJsonList(entry));
  }

  ofValue(place: Place, value: unknown, source: Source, keepsRaw = place.namespace === ""): Content {
    const { channel } = place;
    const list = this.#lists.ofValue(channel, value);
    const raw = list === undefined && keepsRaw ? this.#rawOf(place, value) : undefined;
    return { channel, source, list, raw };
  }

  #ofPlain(place: Place, entry: StoredValue, keepsRaw: boolean): Content | undefined {
    const { channel } = place;
    const source = sourceOf(entry);
    const list = typeOf(entry) === "json" ? this.#lists.ofJson(channel, entry.payload) : undefined;
    if (list !== undefined) return { channel, source, list };
    const value = decoded(entry);
    return value === undefined ? undefined : this.ofValue(place, value, source, keepsRaw);
  }

  /** `step` is that of a write. */
  #ofShared(place: Place, entry: StoredValue, step?: Step): Content | undefined {
    const stored = sharedValueOf(parseJson(entry.payload));
    if (stored === undefined) return undefined;
    const keys = stored.lists.flatMap((list) => list.keys);
    const named = keys.flatMap((key) => this.#pieces.get(key) ?? []);
    if (named.reduce((sum, { listBytes = Infinity }) => sum + listBytes, 0) > sharedBytesMax)
      return undefined;
    const withMessages = this.#messagesOfShared(place.channel, stored, entry);
    if (withMessages === undefined) return undefined;
    if (step !== undefined) for (const key of keys) this.#pieces.nameInWrite(key, step);

    const own = { channel: place.channel, source: sourceOf(entry), list: undefined };
    const contents = new Set(withMessages);
    if (contents.size === 0 && place.namespace === "") {
      for (const { content } of named) if (content.raw !== undefined) contents.add(content);
      const isEmpty = Array.isArray(stored.value) && stored.value.length === 0;
      if (!isEmpty) contents.add({ ...own, raw: this.#rawOf(place, stored.value) });
    }
    this.#namedPieces += contents.size;
    const shared = this.#pieces.joined(place, [...contents], named.length < keys.length);
    return { ...own, list: shared.list, shared };
  }

  /** Returns the pieces with messages, and the entry's own messages between them. */
  #messagesOfShared(channel: string, stored: SharedValue, entry: StoredValue): Content[] | undefined {
    const source = sourceOf(entry);
    const restJson = stored.lists[0]?.path.length === 0 ? storedRestOf(entry.payload) : undefined;
    const rest = restJson && this.#lists.ofJson(channel, restJson);
    return segmentsOf(channel, stored)
      ?.flatMap((segment) =>
        segment instanceof Beginning
          ? segment.keys.flatMap((key) => this.#pieces.get(key)?.content ?? [])
          : { channel, source, list: rest ?? this.#lists.ofElements(channel, segment) },
      )
      .filter(({ list }) => list !== undefined);
  }

  #rawOf({ namespace }: Place, value: unknown): Json | undefined {
    const graph = namespace === "" ? "root" : "subgraphs";
    if (this.#chat.isFound || this.#rawBytes[graph] >= rawBytesMax || unwrapped(value) === null)
      return undefined;
    const raw = jsonOf(value);
    this.#rawBytes[graph] += raw.length;
    return raw;
  }
}

/** A copy of an entry has the time of the original in its metadata. */
export function sourceOf({ sequence, alsoIn, timeNs, metadata }: StoredValue): Source {
  return { sequence, alsoIn, timeNs: timeNsOf(metadata["time"]) ?? timeNs };
}
