/**
 * The pieces of a thread's large values. A list may begin with pieces of any namespace and channel.
 *
 * @module
 */

import type { List, Lists } from "./lists.ts";
import type { Content, Step, Value } from "./steps.ts";

/** A channel of one graph. */
export interface Place {
  readonly namespace: string;
  readonly channel: string;
}

export interface Piece {
  readonly content: Content;
  /** The size of its JSON. Undefined unless it is a plain list. */
  readonly listBytes: number | undefined;
}

type Position = Pick<Step, "id" | "namespace">;

export class Pieces {
  readonly #lists: Lists;
  readonly #byKey = new Map<string, Piece>();
  /** The pieces that no checkpoint names, by key, each with its position among the steps. */
  readonly #loose = new Map<string, Position>();
  /** The steps whose writes name a loose piece. */
  readonly #borrowers = new Map<string, Step>();

  constructor(lists: Lists) {
    this.#lists = lists;
  }

  get(key: string): Piece | undefined {
    return this.#byKey.get(key);
  }

  /** Without a position, the piece is read only where a list names it. */
  add(key: string, piece: Piece, position?: Position): void {
    this.#byKey.set(key, piece);
    if (position !== undefined) this.#loose.set(key, position);
  }

  nameInCheckpoint(key: string): void {
    this.#loose.delete(key);
  }

  nameInWrite(key: string, step: Step): void {
    if (this.#loose.has(key)) this.#borrowers.set(key, step);
  }

  /** Returns a step with one write for each piece that no step with a checkpoint names. */
  looseSteps(): Step[] {
    return [...this.#loose].flatMap(([key, position]) => {
      const piece = this.#byKey.get(key);
      if (piece === undefined || this.#borrowers.get(key)?.checkpoint !== undefined) return [];
      const place = { namespace: position.namespace, channel: piece.content.channel };
      const write = { ...borrowed(piece.content, place), task: "", path: "", call: "" };
      return { ...position, writes: [write], tasks: new Set<string>() };
    });
  }

  /** Returns the value of a channel for which a checkpoint names these keys. */
  valueOf(place: Place, keys: readonly string[]): Value {
    const { channel } = place;
    const found = keys.flatMap((key) => this.#byKey.get(key)?.content ?? []);
    // The keys before a shared value only keep its pieces from being pruned.
    const shared = found.at(-1)?.shared;
    if (shared !== undefined) return { ...shared, channel };
    const pieces = found.filter((piece) => piece.shared === undefined);
    return this.joined(place, pieces, pieces.length < keys.length);
  }

  joined(place: Place, contents: readonly Content[], lacksPieces: boolean): Value {
    const pieces = contents.map((content) => borrowed(content, place));
    let list: List | undefined;
    for (const piece of pieces) list = this.#lists.joined(list, piece.list);
    return { channel: place.channel, list, pieces, lacksPieces };
  }
}

/** Only the root graph's values are shown raw. */
function borrowed(content: Content, { namespace, channel }: Place): Content {
  const raw = namespace === "" ? content.raw : undefined;
  return content.channel === channel && content.raw === raw ? content : { ...content, channel, raw };
}
