import { setTimeout as sleep } from "node:timers/promises";
import { LedgerError, quote } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import { refused } from "../../../core/reasons.ts";
import type { Holder } from "../../../core/shared-pool.ts";
import type { ContextInfo, LedgerApi } from "../../../record/ledger/ledger-api.ts";
import type { SnapshotFacts } from "../../../record/snapshots/snapshots.ts";
import { KeyedSerialQueue } from "../../../system/tasks/serial.ts";

export interface WholeSnapshot {
  readonly chunks: readonly Uint8Array[];
  readonly summary: SnapshotFacts;
}

export interface SnapshotCall {
  readonly ledger: Pick<LedgerApi, "describe" | "snapshot">;
  readonly holder: Holder;
  readonly contextId: string;
  readonly signal: AbortSignal;
  /** Counts bytes of the answer. Throws if there is no room for them. */
  readonly hold: (bytes: number) => void;
}

/** Contexts with more bytes are copied one at a time. */
const largeContextBytes = 8 * 1024 * 1024;
/** A copy that takes longer goes on beside the next. */
const turnMs = 2000;
/** An erasure makes a snapshot smaller some time after its record has changed the head, so a refusal is not kept for long. */
const refusalKeptMs = 10_000;

/**
 * Snapshots that are sent as one message. Only compressing a context shows whether it fits, and that takes several times the memory
 * of the answer. So large contexts take turns, and one that was too large is refused without being read again.
 */
export class WholeSnapshots {
  readonly #turns = new KeyedSerialQueue();
  /** Contexts with their heads. */
  readonly #tooLarge = new Set<string>();

  /** Rejects with LedgerError, or the reason of the signal. */
  async read(call: SnapshotCall): Promise<WholeSnapshot> {
    // A context without entries has a snapshot too, and other failures are for the copy to report.
    const context = await call.ledger.describe(call.contextId).catch(() => undefined);
    if (context === undefined || context.head.bytes <= largeContextBytes) return await copy(call);
    const version = versionOf(context);
    if (this.#tooLarge.has(version)) throw tooLarge(call.contextId);
    const { promise, resolve } = Promise.withResolvers<WholeSnapshot>();
    const turn = (): Promise<void> => {
      const copying = this.#copyLarge(call, version);
      resolve(copying);
      const settled = Promise.allSettled([copying]).then(() => {});
      return Promise.race([settled, sleep(turnMs, undefined, { ref: false })]);
    };
    this.#turns.run(`own ${call.holder.id}`, () => this.#inTurn(call.holder, turn)).catch(reportError);
    return await promise;
  }

  /** Only one call of a holder and its descendants at a time waits among its siblings', so they take turns whatever their numbers. */
  #inTurn(holder: Holder | undefined, task: () => Promise<void>): Promise<void> {
    if (holder === undefined) return this.#turns.run("all", task);
    return this.#turns.run(`with descendants ${holder.id}`, () => this.#inTurn(holder.maker, task));
  }

  async #copyLarge(call: SnapshotCall, version: string): Promise<WholeSnapshot> {
    if (this.#tooLarge.has(version)) throw tooLarge(call.contextId);
    try {
      return await copy(call);
    } catch (error) {
      if (error instanceof LedgerError && error.facts.reason === "SNAPSHOT_TOO_LARGE") {
        this.#tooLarge.add(version);
        setTimeout(() => this.#tooLarge.delete(version), refusalKeptMs).unref();
      }
      throw error;
    }
  }
}

async function copy({ ledger, contextId, signal, hold }: SnapshotCall): Promise<WholeSnapshot> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  signal.throwIfAborted();
  for await (const part of ledger.snapshot(contextId)) {
    signal.throwIfAborted();
    if (part.kind === "summary") return { chunks, summary: part.summary };
    bytes += part.bytes.length;
    if (bytes > limits.answerBytesMax) throw tooLarge(contextId);
    hold(part.bytes.length);
    chunks.push(part.bytes);
  }
  throw refused("INTERNAL", "a snapshot had no end");
}

function versionOf({ contextId, head }: ContextInfo): string {
  return `${head.latest} ${head.bytes} ${head.appendedAtNs} ${contextId}`;
}

function tooLarge(contextId: string): LedgerError {
  const { answerBytesMax: limit } = limits;
  const text = `the snapshot of context ${quote(contextId)} is over ${limit} bytes`;
  return refused("SNAPSHOT_TOO_LARGE", text, { field: "snapshot", limit });
}
