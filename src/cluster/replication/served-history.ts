import { limits } from "../../core/limits.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import type { PeerRequest } from "../peers/messages.ts";
import type { ContextReplica } from "./context-replica.ts";
import type { ReplicationParts } from "./parts.ts";
import { fewEntries } from "./timing.ts";
import type { RowRange } from "./repairs.ts";
import { delay } from "../../system/tasks/delay.ts";

/** Returns entries of this node's copy for another node that compares them with its own, or copies them. */
export async function servedRows(
  { contextId, state, leader, parts }: ContextReplica,
  pace: CopyPace,
  { after, through, ...wanted }: RowRange,
): Promise<readonly StoredEntry[]> {
  const { replicas } = parts;
  const range = { after, through, bytesMax: Math.min(wanted.bytesMax, limits.replicaPageBytes) };
  const sound = (): Promise<readonly StoredEntry[]> => replicas.repairs.sound(state, range);
  // Whoever asks hashes what it gets. Who doubts one entry asks for it alone, and this node looks at it itself.
  if (through - after === 1) return await sound();
  // Appends to this context wait for the copy: it makes no room for those to others.
  if (!leader.isCopying) await pace.room(contextId, range);
  const rows = await replicas.rows(state, range).catch(sound);
  pace.sent(contextId, after + rows.length >= through);
  return rows;
}

/** Copying makes room for entries that were stored so shortly before. */
const trafficMs = 250;
/** Before one page. */
const pauseMsMax = 250;
/** A pause is so many times as long as it took to use the page before. */
const pauseShare = 2;

/**
 * Leaves room for what clients want while other nodes copy long histories from this one: whoever asks for page after page gets each
 * later by twice what it took to use the one before, so that copying takes a third of the time. While nothing is stored here nobody waits.
 */
export class CopyPace {
  readonly #clock: ReplicationParts["clock"];
  #storedMs = Number.NEGATIVE_INFINITY;
  /** When the last page of each context was sent that is being copied, the oldest first. */
  readonly #sentMs = new Map<string, number>();

  constructor(clock: ReplicationParts["clock"]) {
    this.#clock = clock;
  }

  /** Entries of some context were stored. */
  stored(): void {
    this.#storedMs = this.#clock.monotonicMs();
  }

  /** Resolves when the next page of a context may be read. The last entries are waited for by appends, and come at once. */
  async room(
    contextId: string,
    { after, through }: Pick<PeerRequest<"rows">, "after" | "through">,
  ): Promise<void> {
    if (through - after <= fewEntries) return;
    const sentMs = this.#sentMs.get(contextId);
    const nowMs = this.#clock.monotonicMs();
    if (sentMs === undefined || nowMs - this.#storedMs > trafficMs) return;
    await delay(this.#clock, Math.min((nowMs - sentMs) * pauseShare, pauseMsMax));
  }

  /** A page was read; `isLast` if no other follows it. */
  sent(contextId: string, isLast: boolean): void {
    this.#sentMs.delete(contextId);
    if (isLast) return;
    this.#sentMs.set(contextId, this.#clock.monotonicMs());
    const [oldest = ""] = this.#sentMs.keys();
    if (this.#sentMs.size > limits.copiesPacedMax) this.#sentMs.delete(oldest);
  }
}
