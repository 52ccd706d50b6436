/**
 * Has contexts cosigned for readers, at a pace that no reader can raise.
 *
 * @module
 */

import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { type Holder, SharedPool } from "../../core/shared-pool.ts";
import type { CosignedContext } from "../proofs/two-step-proofs.ts";
import { delay } from "../../system/tasks/delay.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";
import { KeyedSerialQueue, SerialQueue } from "../../system/tasks/serial.ts";
import { type ContextCosigning, type ContextOutcome, faultsIn } from "./context-cosigning.ts";

export interface ContextRequestsParts {
  readonly contexts: Pick<ContextCosigning, "cosign">;
  readonly clock: Pick<Clock, "after">;
}

/** An answer of the witnesses, which stands for a while whether it is a checkpoint or a failure. */
interface RecentAnswer {
  readonly checkpoint: Promise<CosignedContext>;
  readonly expired: Promise<void>;
}

/** Between two requests for one context. */
const contextGapMs = 1000;
/** Between any two requests. */
const requestGapMs = 25;

const remedies = {
  away: "try again when the witnesses are back",
  overtaken: "try again: another server of this ledger came first",
  diverged:
    "in a cluster try another node; if the ledger was restored, see `converge-ledger keygen --restored`",
  refused: "tell the operator of the ledger",
};

export class ContextRequests {
  readonly #parts: ContextRequestsParts;
  readonly #waiting = new SharedPool(limits.cosigningsWaitingMax);
  /** By context id. */
  readonly #turns = new KeyedSerialQueue();
  readonly #recent = new Map<string, RecentAnswer>();
  readonly #pace = new SerialQueue();

  constructor(parts: ContextRequestsParts) {
    this.#parts = parts;
  }

  /** Returns a cosigned checkpoint of at least `size` entries, which the context must have. Rejects with LedgerError. */
  async cosign(contextId: string, size: number, holder?: Holder): Promise<CosignedContext> {
    using share = this.#waiting.take(holder, 1);
    if (share === undefined) throw tooMany();
    const cut = new AbortController();
    share.onCut(() => cut.abort(tooMany()));
    const answer = this.#turns.run(contextId, () => this.#answer(contextId, size, cut.signal));
    return await orAborted(answer, cut.signal);
  }

  async #answer(contextId: string, size: number, cut: AbortSignal): Promise<CosignedContext> {
    const recent = this.#recent.get(contextId);
    if (recent !== undefined) {
      const checkpoint = await recent.checkpoint;
      if (checkpoint.size >= size) return checkpoint;
      await recent.expired;
    }
    await this.#pace.run(async () => {
      cut.throwIfAborted();
      await delay(this.#parts.clock, requestGapMs);
    });
    // Not `cut`: other callers share the answer.
    const checkpoint = this.#parts.contexts
      .cosign(contextId, new AbortController().signal)
      .then(checkpointOf);
    const expire = async (): Promise<void> => {
      await delay(this.#parts.clock, contextGapMs);
      this.#recent.delete(contextId);
    };
    this.#recent.set(contextId, { checkpoint, expired: checkpoint.then(expire, expire) });
    return await checkpoint;
  }
}

function checkpointOf(outcome: ContextOutcome): CosignedContext {
  if (outcome.kind === "cosigned") return outcome.checkpoint;
  throw refused("QUORUM_NOT_MET", `the quorum has not cosigned the context: ${faultsIn(outcome.answers)}`, {
    remedy: remedies[outcome.kind],
  });
}

function tooMany(): LedgerError {
  const limit = limits.cosigningsWaitingMax;
  return refused("COSIGNINGS_TOO_MANY", `${limit} calls wait for witnesses to cosign a context`, { limit });
}
