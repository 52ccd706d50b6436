/**
 * Follows the messages of a page as they move. An answer that streams is in another entry with each piece, and so is one that is
 * saved, rewritten or pruned; the note that is being typed on it, and its thumbs, must stay with it.
 *
 * @module
 */

import type { Feedback } from "../../src/client/feedback.ts";
import type { Row } from "../context/rows.ts";
import { keyOfPlace, type MessagePlace, placeKeysOf, placeOfRow } from "./message-place.ts";

export class RowMemory {
  /** The notes that are being typed, by the key of their row. They outlast its leaving the page. */
  readonly drafts = new Map<string, string>();
  readonly #contextId: string;
  readonly #rowKeys = new WeakMap<Feedback, string>();
  #rows: readonly Row[] = [];
  #messagesMet = 0;

  constructor(contextId: string) {
    this.#contextId = contextId;
  }

  /** Takes each new state of the rows. Returns them with keys that last as long as their messages. */
  follow(rows: readonly Row[]): readonly Row[] {
    const placeOf = (row: Row): string => keyOfPlace(placeOfRow(row, this.#contextId));
    const before = new Map(this.#rows.filter(({ turn }) => turn).map((row) => [placeOf(row), row]));
    const stayed = new Map(rows.map((row) => [row, row.turn && before.get(placeOf(row))]));
    const moved = new Set(before.values()).difference(new Set(stayed.values()));
    this.#rows = rows.map((row) => {
      if (row.turn === undefined) return row;
      const former = stayed.get(row) ?? moved.values().find((each) => isSameMessage(each, row));
      if (former !== undefined) moved.delete(former);
      return { ...row, key: former?.key ?? `message ${++this.#messagesMet}` };
    });
    return this.#rows;
  }

  /** Groups feedback by the key of its row; under undefined if it has none here. The server may have read another state. */
  placed(all: readonly Feedback[]): ReadonlyMap<string | undefined, Feedback[]> {
    const keys = new Set(this.#rows.map(({ key }) => key));
    const byPlace = new Map(
      this.#rows.flatMap((row) => placeKeysOf(row, this.#contextId).map((place) => [place, row])),
    );
    return Map.groupBy(all, (feedback) => {
      const [known, { message }] = [this.#rowKeys.get(feedback), feedback];
      if (known !== undefined && keys.has(known)) return known;
      const row = message && (byPlace.get(keyOfPlace(message)) ?? this.#movedFrom(message));
      if (row !== undefined) this.#rowKeys.set(feedback, row.key);
      return row?.key;
    });
  }

  #movedFrom({ context, sequence, index = -1 }: MessagePlace): Row | undefined {
    const holders = this.#rows.filter(
      ({ turn, sources }) =>
        turn &&
        sources.some(
          (source) => source.sequence === sequence && (source.trace || this.#contextId) === context,
        ),
    );
    return holders.at(index) ?? holders.at(-1);
  }
}

function isSameMessage(former: Row, row: Row): boolean {
  const [one, other, [own]] = [former.turn?.message, row.turn?.message, former.sources];
  if (one === undefined || other === undefined || one.role !== other.role || one.agent !== other.agent)
    return false;
  return (
    (one.messageId !== undefined && one.messageId === other.messageId) ||
    (one.timeNs !== undefined && one.timeNs === other.timeNs) ||
    row.sources.some(({ trace, sequence }) => trace === own?.trace && sequence === own.sequence)
  );
}
