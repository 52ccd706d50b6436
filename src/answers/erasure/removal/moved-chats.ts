/**
 * Remembers what the move of a chat has erased of its first user. A restore from before the move brings that back, unless a request
 * has erased it too. No list has these entries, so that user's erasure finds them only here.
 *
 * @module
 */

import { isMove } from "../../../core/tidying.ts";
import { causeOf } from "../../../record/erasure/erasures.ts";
import type { LinkParts } from "../links/link-recorder.ts";
import { LinkStore } from "../links/link-store.ts";
import { type Chat, plansOf } from "../model/chat.ts";
import { usersIn } from "../model/conversation-users.ts";
import type { Erasure, MovedChats, UnconfirmedRecord } from "../model/port.ts";
import { mayErase } from "../model/reads.ts";
import type { Erased } from "./carry-out.ts";

/** `record` is the sequence of the move's erasure record. */
type ErasedRange = readonly [contextId: string, from: number, to: number, record: number];

/** `contextId` is that of the chat. */
type StoredMove = UnconfirmedRecord & { readonly ranges: readonly ErasedRange[] };

/** Of one entry. */
const rangesMax = 1000;

export class ServerMovedChats implements MovedChats {
  readonly #store: LinkStore;

  constructor({ ledger, erasures }: LinkParts) {
    this.#store = new LinkStore(ledger, erasures);
  }

  async *noting({ port, request, notices }: Erasure, chats: readonly Chat[], results: Erased): Erased {
    const { conversationId: contextId, reason = "" } = request;
    const plan = isMove({ reason }) ? plansOf(chats).find(({ id }) => id === contextId) : undefined;
    if (plan === undefined) return yield* results;
    const users = await usersIn(port, plan);
    const ranges: ErasedRange[] = [];
    try {
      for await (const erased of results) {
        const { fromSequence = 0n, toSequence = 0n, recordSequence = 0n } = erased.result ?? {};
        if (toSequence > 0n)
          ranges.push([erased.contextId, Number(fromSequence), Number(toSequence), Number(recordSequence)]);
        yield erased;
      }
    } finally {
      for (let at = 0; at < ranges.length; at += rangesMax) {
        const move: StoredMove = {
          contextId: plan.id,
          sequence: 0,
          prefix: "",
          ranges: ranges.slice(at, at + rangesMax),
        };
        for (const user of users)
          await this.#store
            .addUnconfirmed(keyOf(user), move)
            .catch(() => notices.add("the move was not noted: after a restore, erase its first user again"));
      }
    }
  }

  async eraseAgain({ port, request }: Erasure): Promise<void> {
    const { user, prefix = "", reason = "", onlyTraces } = request;
    if (user === undefined || onlyTraces === true) return;
    try {
      const done: bigint[] = [];
      for (const { record, sequence } of await this.#store.unconfirmedOf(keyOf(user))) {
        const { contextId: chatId, ranges } = record as StoredMove;
        if (!chatId.startsWith(prefix) || !mayErase(port, chatId)) continue;
        const own = ranges.filter(([contextId]) => mayErase(port, contextId));
        for (const [contextId, from, to, recordSequence] of own) {
          const state = await port.stateOf(contextId);
          // The record of a range would put an erased context back on lists.
          const isWhole = state?.isErased === true && state.size === BigInt(recordSequence);
          if (state !== undefined && state.size >= recordSequence)
            await port.erase(contextId, isWhole ? "all" : { from: BigInt(from), to: BigInt(to) }, reason);
        }
        if (own.length === ranges.length) done.push(BigInt(sequence));
      }
      await this.#store.eraseUnconfirmed(done, port.signal);
    } catch (error) {
      port.signal.throwIfAborted();
      port.gaps.add(
        `a restore could bring back the chats that the user has moved (${causeOf(error)}); repeat the erasure`,
      );
    }
  }
}

/** No subject of an unconfirmed erasure begins like this. */
function keyOf(user: string): string {
  return `\0moves\0${user}`;
}
