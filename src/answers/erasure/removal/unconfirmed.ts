/**
 * Remembers the parts of an erasure that a node has not confirmed. No list has an erased chat, so a repeated erasure finds them
 * only here. They are kept beside the links of chats, where every server reads them, also after a restart.
 *
 * @module
 */

import type { Pass } from "../../../record/access/pass.ts";
import { onContext } from "../../../record/access/scopes.ts";
import type { EntryReference } from "../../../core/causes.ts";
import { causeOf } from "../../../record/erasure/erasures.ts";
import { feedbackOwnerOf } from "../../../readers/feedback/contexts.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import { LinkStore } from "../links/link-store.ts";
import type { LinkParts } from "../links/link-recorder.ts";
import type { UnconfirmedErasures, UnconfirmedRecord } from "../model/port.ts";
import { overlap } from "../model/names.ts";

const lanes = 16;
const remedy = "repeat the erasure";

export class ServerUnconfirmedErasures implements UnconfirmedErasures {
  readonly #parts: LinkParts;
  readonly #store: LinkStore;
  readonly #pass: Pass;
  readonly #signal: AbortSignal;
  readonly #gaps: Set<string>;

  constructor(parts: LinkParts, pass: Pass, signal: AbortSignal, gaps: Set<string>) {
    this.#parts = parts;
    this.#store = new LinkStore(parts.ledger, parts.erasures);
    this.#pass = pass;
    this.#signal = signal;
    this.#gaps = gaps;
  }

  async add(subject: string, record: UnconfirmedRecord): Promise<void> {
    const gap = "the server could not note what is pending; repeat the erasure by the ids in this report";
    await this.#store.addUnconfirmed(subject, record).catch(() => this.#gaps.add(gap));
  }

  async confirm(subject: string, prefix: string): Promise<void> {
    try {
      const stored = await this.#store.unconfirmedOf(subject);
      const own = stored.filter(({ record }) => mayCover(prefix, record) && this.#mayErase(record));
      const confirmed: bigint[] = [];
      let isPending = false;
      await inLanes(own, lanes, async ({ record, sequence }) => {
        // Each further question could wait for the same node.
        if (isPending) return;
        if (await this.#isConfirmed(record)) confirmed.push(BigInt(sequence));
        else isPending = true;
      });
      await this.#store.eraseUnconfirmed(confirmed, this.#signal);
    } catch (error) {
      this.#signal.throwIfAborted();
      this.#gaps.add(`earlier attempts could not be checked (${causeOf(error)}); ${remedy}`);
    }
  }

  /** The scope to erase a conversation is enough for its feedback. */
  #mayErase({ contextId }: EntryReference): boolean {
    const ids = [contextId, feedbackOwnerOf(contextId) ?? contextId];
    return ids.some((id) => this.#pass.may(onContext("erase", id)));
  }

  async #isConfirmed(record: EntryReference): Promise<boolean> {
    const pending = await this.#parts.erasures.confirm(await this.#survivingRecord(record), this.#signal);
    for (const { node, why } of pending)
      this.#gaps.add(`${node || "the server"} has not finished an earlier attempt (${why}); ${remedy}`);
    return pending.length === 0;
  }

  /** A record can be lost with its leader. A later erasure of the whole, shorter context then stands for it. */
  async #survivingRecord({ contextId, sequence }: EntryReference): Promise<EntryReference> {
    // Without the head, the answers about the record name the node at fault.
    const info = await this.#parts.ledger.describe(contextId).catch(() => undefined);
    const isErased = info !== undefined && info.hiddenAt === info.head.latest;
    return { contextId, sequence: isErased ? Math.min(sequence, info.head.latest) : sequence };
  }
}

/** Tells if an erasure with the prefix may include the part that an earlier one has left pending. */
function mayCover(prefix: string, record: UnconfirmedRecord): boolean {
  return record.contextId.startsWith(prefix) || overlap(record.prefix, prefix);
}
