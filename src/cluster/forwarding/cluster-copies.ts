import { encodeUtf8 } from "../../core/utf8.ts";
import { nodeNames } from "../replication/refusals.ts";
import { ofContext } from "../rules/failures.ts";
import { type ClusterView, othersAlive } from "../rules/view.ts";
import { askNode, type Codec } from "./call-codecs.ts";
import { forwardedLoad, type LoadStep, type LoadStepAnswer } from "./calls.ts";
import type { CallTerms, ClusterParts } from "./cluster-parts.ts";
import type { Forwarder } from "./forwarder.ts";
import { beforeAppend, callFailure, isUnreachable, mayAppendAgain } from "./outcomes.ts";
import { encodeStreamRequest, snapshotParts, verifySteps } from "./streams.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import type { Holder } from "../../core/shared-pool.ts";
import { checkContextId } from "../../core/validate.ts";
import type { VerifyStep } from "../../record/proofs/integrity.ts";
import type { LoadInput, LoadResult } from "../../record/snapshots/loader.ts";
import type { SnapshotPart } from "../../record/snapshots/snapshots.ts";

/** What goes through a whole copy of a context: on this node if it keeps the context, else streamed from one that does. */
export class ClusterCopies {
  readonly #parts: ClusterParts;

  constructor(parts: ClusterParts) {
    this.#parts = parts;
  }

  /** Throws INVALID_ARGUMENT at once. */
  snapshot(contextId: string, holder?: Holder): AsyncGenerator<SnapshotPart, void> {
    checkContextId(contextId);
    return this.#stream(
      contextId,
      "snapshot",
      () => this.#parts.local.snapshot(contextId, holder),
      snapshotParts,
    );
  }

  verify(
    contextId: string,
    signal: AbortSignal | undefined,
    holder?: Holder,
  ): AsyncGenerator<VerifyStep, void> {
    const local = (): AsyncGenerator<VerifyStep, void> =>
      this.#parts.local.integrity.verify({ kind: "context", contextId }, signal, holder);
    return this.#stream(contextId, "verify", local, verifySteps, signal);
  }

  /** Serves another node from this one's copy. */
  async *serve<Item>(contextId: string, local: () => AsyncGenerator<Item, void>): AsyncGenerator<Item, void> {
    checkContextId(contextId);
    const { routing, view } = this.#parts;
    await routing.readable(contextId);
    if (!(await routing.keepers(contextId)).includes(view.selfId) || routing.isUnsure(contextId))
      throw nobodyServes(contextId, [view.selfId], view);
    yield* local();
  }

  async *#stream<Item>(
    contextId: string,
    method: "snapshot" | "verify",
    local: () => AsyncGenerator<Item, void>,
    { decode }: Codec<Item>,
    signal?: AbortSignal,
  ): AsyncGenerator<Item, void> {
    checkContextId(contextId);
    const { routing, view, peers } = this.#parts;
    const route = await routing.route(contextId).catch(() => undefined);
    const isHere = route?.kind === "here" && (await routing.readable(contextId)) !== "missing";
    if (isHere && !routing.isUnsure(contextId)) return yield* local();
    const holders = await routing.keepers(contextId);
    if (holders.includes(view.selfId) && !routing.isUnsure(contextId)) return yield* local();
    const body = encodeStreamRequest(method, encodeUtf8(contextId));
    let failure: unknown = nobodyServes(contextId, holders, view);
    // The home has the newest entries.
    const nearestFirst = route?.kind === "there" ? new Set([route.nodeId, ...holders]) : holders;
    for (const nodeId of othersAlive(view, nearestFirst)) {
      const gone = new AbortController();
      const over = signal === undefined ? gone.signal : AbortSignal.any([gone.signal, signal]);
      let hasBegun = false;
      try {
        for await (const item of peers.open(nodeId, "snapshot", body, over)) {
          hasBegun = true;
          yield decode(item);
        }
        return;
      } catch (error) {
        if (signal?.aborted === true) return;
        failure = callFailure(error, { node: view.nameOf(nodeId), writes: false });
        if (hasBegun || !isUnreachable(failure)) throw failure;
      } finally {
        gone.abort();
      }
    }
    throw failure;
  }
}

function nobodyServes(contextId: string, holders: readonly string[], view: ClusterView): LedgerError {
  const text = `no replica of context ${quote(contextId)} can be reached: ${nodeNames(holders, view)}`;
  return refused("HOME_UNREACHABLE", text, {
    ...ofContext(contextId),
    remedy: "try again",
    retryAfterMs: 1000,
  });
}

/** A snapshot that another node sends piece by piece. */
interface Session {
  readonly chunks: WritableStreamDefaultWriter<Uint8Array>;
  readonly result: Promise<LoadResult>;
  cancelIdle: () => void;
}

/** Loads: at the home, which the snapshot is sent to piece by piece. */
export class ClusterLoads {
  readonly #parts: ClusterParts;
  readonly #forwarder: Forwarder;
  /** What this node restores for others, by the names that they have for it. */
  readonly #sessions = new Map<number, Session>();
  #last = 0;

  constructor(parts: ClusterParts, forwarder: Forwarder) {
    this.#parts = parts;
    this.#forwarder = forwarder;
  }

  async load(input: LoadInput, chunks: AsyncIterable<Uint8Array>): Promise<LoadResult> {
    const begun = await this.#atHome(input, { hops: 0 }, () => 0);
    if (begun.nodeId === this.#parts.view.selfId) return await this.#parts.local.load(input, chunks);
    return await this.#send(begun, chunks);
  }

  /** Takes a step of a load that came from another node. Rejects with what the load fails with. */
  async step(step: LoadStep, terms: CallTerms): Promise<LoadStepAnswer> {
    const { load, options, mustNotErase, chunk, last, abandoned } = step;
    if (options !== undefined) {
      const input = { ...options, mayErase: mustNotErase !== true };
      return await this.#atHome(input, terms, () => this.#begin(input));
    }
    const session = this.#sessions.get(load);
    if (session === undefined)
      throw new LedgerError("ABORTED", "the node that restores the snapshot has forgotten it", {
        reason: "LOAD_FORGOTTEN",
        remedy: "load again",
        retryAfterMs: 100,
      });
    session.cancelIdle();
    const answer = { load, nodeId: this.#parts.view.selfId, result: undefined };
    if (!last && !abandoned) {
      // Where the load takes no more it says why.
      await session.chunks.write(chunk).catch(() => session.result);
      this.#rest(load, session);
      return answer;
    }
    try {
      const isOver = abandoned ? session.chunks.abort(incomplete()) : session.chunks.close();
      isOver.catch(() => {});
      return abandoned ? answer : { ...answer, result: await session.result };
    } finally {
      this.#forget(load, session);
    }
  }

  /** Finds the home, with nothing of the snapshot taken; `begin` names the load there. */
  async #atHome(input: LoadInput, terms: CallTerms, begin: () => number): Promise<LoadStepAnswer> {
    const { contextId } = input;
    checkContextId(contextId);
    return await this.#forwarder.atHome({
      contextId,
      call: forwardedLoad,
      input: { load: 0, options: input, mustNotErase: input.mayErase === false },
      terms,
      writes: false,
      retryMs: this.#parts.timing.appendRetryMs,
      answerMs: this.#parts.timing.forwardMs,
      mayRepeat: (error) => mayAppendAgain(error, false, this.#parts),
      here: async () => {
        await Promise.try(() => this.#parts.routing.lead(contextId)).catch((error: unknown) => {
          throw beforeAppend(contextId, error);
        });
        return { load: begin(), nodeId: this.#parts.view.selfId, result: undefined };
      },
    });
  }

  /** Begins a load for another node and returns its name. Throws UNAVAILABLE if there are too many. */
  #begin(input: LoadInput): number {
    const { size } = this.#sessions;
    if (size >= limits.forwardedLoadsMax)
      throw refused("OVERLOADED", `the node restores ${size} snapshots of other nodes already`, {
        value: size,
        limit: limits.forwardedLoadsMax,
        remedy: "load again when they are done",
        retryAfterMs: 1000,
      });
    const load = (this.#last += 1);
    const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
    const result = this.#parts.local.load(input, readable);
    const session: Session = { chunks: writable.getWriter(), result, cancelIdle: () => {} };
    session.chunks.closed.catch(() => {});
    this.#sessions.set(load, session);
    // One that fails before it reads anything leaves its chunks unread, and who sends them would wait.
    result
      .catch(() => readable.cancel())
      .catch(() => {})
      .finally(() => this.#rest(load, session));
    this.#rest(load, session);
    return load;
  }

  /** Forgets a load of which nothing is heard. */
  #rest(load: number, session: Session): void {
    if (this.#sessions.get(load) !== session) return;
    session.cancelIdle();
    session.cancelIdle = this.#parts.clock.after(this.#parts.timing.loadIdleMs, () => {
      session.chunks.abort(incomplete()).catch(() => {});
      this.#forget(load, session);
    });
  }

  #forget(load: number, session: Session): void {
    session.cancelIdle();
    this.#sessions.delete(load);
  }

  async #send({ load, nodeId }: LoadStepAnswer, chunks: AsyncIterable<Uint8Array>): Promise<LoadResult> {
    const { loadIdleMs, loadEndMs } = this.#parts.timing;
    try {
      for await (const chunk of chunks)
        for (let at = 0; at < chunk.length; at += limits.forwardedChunkBytes) {
          const bytes = chunk.subarray(at, at + limits.forwardedChunkBytes);
          await this.#step(nodeId, { load, chunk: bytes }, loadIdleMs);
        }
    } catch (error) {
      this.#step(nodeId, { load, abandoned: true }, loadIdleMs).catch(() => {});
      throw error;
    }
    const { result } = await this.#step(nodeId, { load, last: true }, loadEndMs);
    if (result === undefined) throw new Error("a load ended without a result");
    return result;
  }

  async #step(nodeId: string, step: LoadStep, timeoutMs: number): Promise<LoadStepAnswer> {
    const { peers, view } = this.#parts;
    return await askNode(peers, nodeId, forwardedLoad, step, { timeoutMs }).catch((error: unknown) => {
      throw callFailure(error, { node: view.nameOf(nodeId), writes: step.last === true });
    });
  }
}

function incomplete(): LedgerError {
  return new LedgerError("CANCELLED", "the rest of the snapshot did not come", {
    reason: "LOAD_FORGOTTEN",
    remedy: "load again",
  });
}
