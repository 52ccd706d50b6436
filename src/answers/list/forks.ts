/**
 * A call that forks share counts for the first of them by id, among those that the usage report of the same filters has.
 *
 * @module
 */

import { compareCodePoints } from "../../core/entry.ts";
import { isDuplicate } from "../../readers/overlaps/overlap.ts";
import type { Row } from "../../readers/rows/row.ts";
import type { Chat } from "./chat.ts";
import type { Question } from "./question.ts";

/** Yields at least the chats that have a call with one of the origins, except for those of the rows `knownIds`. */
export type ForkFinder = (
  origins: readonly number[],
  knownIds: readonly string[],
) => AsyncIterable<readonly Chat<Row>[]>;

export class Forks {
  readonly #question: Question;
  readonly #find: ForkFinder;
  /** By the origin of a call that has turned out to be shared: the chat that it counts for. */
  readonly #owners = new Map<number, string>();

  constructor(question: Question, find: ForkFinder) {
    this.#question = question;
    this.#find = find;
  }

  /** Returns the chats with `forked`. Rejects with LedgerError. */
  async mark<Half extends Row>(chats: readonly Chat<Half>[]): Promise<readonly Chat<Half>[]> {
    const { selection, joinTwins } = this.#question;
    if (!joinTwins) return chats;
    const origins = chats.map((chat) => selection.originsOf(chat));
    const firsts = await this.#firstsWith(
      new Set(origins.flat().filter((each) => !this.#owners.has(each))),
      chats,
    );
    return chats.map((chat, at) => {
      const forked = new Set<number>();
      for (const origin of origins[at] ?? []) {
        const owner = this.#owners.get(origin) ?? firsts.get(origin);
        if (owner === undefined || compareCodePoints(owner, chat.listed.id) >= 0) continue;
        this.#owners.set(origin, owner);
        forked.add(origin);
      }
      return forked.size === 0 ? chat : { ...chat, forked };
    });
  }

  async #firstsWith(origins: ReadonlySet<number>, known: readonly Chat<Row>[]): Promise<Map<number, string>> {
    const firsts = new Map<number, string>();
    if (origins.size === 0) return firsts;
    const compare = (chats: readonly Chat<Row>[]): void => {
      for (const chat of chats.filter((each) => this.#isReported(each)))
        for (const origin of this.#question.selection.originsOf(chat)) {
          const { id } = chat.listed;
          if (origins.has(origin) && compareCodePoints(id, firsts.get(origin) ?? id) <= 0)
            firsts.set(origin, id);
        }
    };
    compare(known);
    const knownIds = known.flatMap(({ halves }) => halves.map(({ id }) => id));
    for await (const chats of this.#find([...origins], knownIds)) compare(chats);
    return firsts;
  }

  #isReported({ listed, halves }: Chat<Row>): boolean {
    const { selection } = this.#question;
    return (
      selection.hasId(listed.id) &&
      selection.hasUser(halves) &&
      selection.hasAgent(halves) &&
      !isDuplicate(listed, selection.overlapScope)
    );
  }
}
