import { hasReason } from "../rules/failures.ts";
import type { AskedCall } from "./call-codecs.ts";
import { forwardedDescribe, forwardedGet, forwardedStoredKeys } from "./calls.ts";
import type { CallTerms, ClusterParts } from "./cluster-parts.ts";
import type { Forwarder } from "./forwarder.ts";
import { asHome, isHomeless, notCurrent } from "./outcomes.ts";
import { forwardedProve, type ProveCall } from "./cluster-integrity.ts";
import { notHome } from "../replication/refusals.ts";
import { LedgerError } from "../../core/errors.ts";
import { checkContextId, checkKeyFilter } from "../../core/validate.ts";
import type { ContextInfo, GetRequest } from "../../record/ledger/ledger-api.ts";
import type { GetResult } from "../../record/ledger/reader.ts";
import type { Inclusion } from "../../record/proofs/integrity.ts";

/** One question about a context. */
export interface Reading<Input, Output> {
  readonly contextId: string;
  readonly call: AskedCall<Input, Output>;
  readonly input: Input;
  readonly answerMs?: number;
  /** True if the answer must show every acknowledged entry, as long as the context can have a leader. */
  readonly needsLatest?: boolean;
  /** True if it may wait for entries, which a copy does not get while its leader is silent. */
  readonly mayWait?: boolean;
  /** Answers it from this node's copy. */
  readonly local: () => Output | Promise<Output>;
}

/**
 * Reads, at the node that should answer them: the home, which has everything that was acknowledged; or, if that is allowed
 * or the context can have no home, any copy.
 */
export class ClusterReads {
  readonly #parts: ClusterParts;
  readonly #forwarder: Forwarder;

  constructor(parts: ClusterParts, forwarder: Forwarder) {
    this.#parts = parts;
    this.#forwarder = forwarder;
  }

  async get(request: GetRequest, terms: CallTerms): Promise<GetResult> {
    const { contextId, minSequence } = request;
    checkContextId(contextId);
    checkKeyFilter(request.key);
    const { local, routing, view } = this.#parts;
    const answerMs = minSequence > 0n ? this.#parts.timing.waitingReadMs : this.#parts.timing.forwardMs;
    const reading = {
      contextId,
      call: forwardedGet,
      input: request,
      answerMs,
      mayWait: minSequence > 0n,
      local: () => local.get(request, terms.signal),
    };
    if (request.anyCopy !== true) return await this.atHome({ ...reading, needsLatest: true }, terms);
    if (minSequence === 0n) {
      try {
        return await this.atCopy(reading, terms);
      } catch (error) {
        if (terms.hops > 0 || !isHomeless(error)) throw error;
        // Where no copy can say what is committed, its home finds out.
        return await this.atHome({ ...reading, input: { ...request, anyCopy: false } }, terms);
      }
    }
    if ((await routing.locate(contextId)).includes(view.selfId)) {
      const answer = await this.#soon(request, terms.signal);
      if (answer !== undefined) return answer;
    }
    return await this.atHome(reading, terms);
  }

  async describe(contextId: string, terms: CallTerms): Promise<ContextInfo> {
    checkContextId(contextId);
    const local = (): Promise<ContextInfo> => this.#parts.local.describe(contextId);
    const reading = { contextId, call: forwardedDescribe, input: { contextId }, local, needsLatest: true };
    return await this.atHome(reading, terms);
  }

  async storedKeys(contextId: string, keys: readonly string[], terms: CallTerms): Promise<readonly string[]> {
    checkContextId(contextId);
    const local = (): Promise<readonly string[]> => this.#parts.local.storedKeys(contextId, keys);
    return await this.atHome(
      { contextId, call: forwardedStoredKeys, input: { contextId, keys }, local, needsLatest: true },
      terms,
    );
  }

  /** Proves entries of an append, where it was answered. */
  async prove(call: ProveCall, terms: CallTerms): Promise<readonly Inclusion[]> {
    const { contextId, leaves } = call;
    checkContextId(contextId);
    const local = async (): Promise<readonly Inclusion[]> => await this.#parts.local.prove(contextId, leaves);
    const proofs = await this.atHome({ contextId, call: forwardedProve, input: call, local }, terms);
    // Another node does not send back what it was asked about.
    return proofs.map((proof, index) => ({ ...proof, leaf: leaves[index]?.contentHash ?? proof.leaf }));
  }

  /** True if this node keeps the context, or would, and nobody has it. Rejects with UNAVAILABLE if somebody may who does not answer. */
  async holds(contextId: string): Promise<boolean> {
    const { routing, view } = this.#parts;
    return (await routing.keepers(contextId)).includes(view.selfId);
  }

  /** Like {@link holds}, unless nothing is known to be committed in this node's copy. */
  async #canSay(contextId: string): Promise<boolean> {
    return (await this.holds(contextId)) && !this.#parts.routing.isUnsure(contextId);
  }

  /** Answers at the home; at a copy if nobody reaches that. Rejects with UNAVAILABLE if the reading has to wait for the home. */
  async atHome<Input, Output>(reading: Reading<Input, Output>, terms: CallTerms): Promise<Output> {
    const { contextId, answerMs = this.#parts.timing.forwardMs, needsLatest = false } = reading;
    if (terms.anyCopy === true) return await this.atCopy(reading, terms);
    const { clock, routing } = this.#parts;
    const beganMs = clock.monotonicMs();
    try {
      return await this.#forwarder.atHome({
        ...reading,
        terms,
        answerMs,
        writes: false,
        retryMs: this.#parts.timing.readRetryMs,
        mayRepeat: (error) => {
          // A node that has just started hears from its cluster soon, or not for long.
          if (hasReason(error, "NOT_JOINED"))
            return clock.monotonicMs() - beganMs < this.#parts.timing.readRetryMs;
          return isHomeless(error) && !hasReason(error, "NO_HOME");
        },
        fromCopy: needsLatest && reading.mayWait !== true ? async () => await reading.local() : undefined,
        here: async () => {
          const copy = await routing.readable(contextId);
          if (copy === "current") return await reading.local();
          if (copy === "missing") throw notHome(contextId);
          // The takeover may have failed, or still be under way.
          if (needsLatest && (await routing.mustAwaitLeader(contextId))) throw notCurrent(undefined);
          return await this.#here(reading);
        },
      });
    } catch (error) {
      // Those in between leave it to the node that was asked what to do without a home.
      if (!isHomeless(error) || terms.hops > 0) throw error;
      const canSay = await this.#canSay(contextId);
      if (needsLatest && (await routing.mustAwaitLeader(contextId))) throw error;
      if (canSay) return await this.#here(reading);
      return await this.#elsewhere(reading, terms).catch(() => Promise.reject(error));
    }
  }

  /** Answers at this node if it keeps the context, else at one that does. */
  async atCopy<Input, Output>(reading: Reading<Input, Output>, terms: CallTerms): Promise<Output> {
    const { contextId } = reading;
    if (this.#parts.routing.isWritable(contextId) || (await this.#canSay(contextId)))
      return await reading.local();
    return await this.#elsewhere(reading, terms);
  }

  /**
   * Answers from this node's copy if there is one, and at the home if that copy does not have what is asked for (yet), or
   * there is none. What a copy `signs` is its own, so nobody else answers in its place: it may take a moment to get that entry.
   */
  async atCopyOrHome<Input, Output>(
    reading: Reading<Input, Output>,
    terms: CallTerms,
    signs?: bigint,
  ): Promise<Output> {
    const { contextId, local } = reading;
    if (this.#parts.routing.isCurrent(contextId)) return await local();
    if (!(await this.holds(contextId))) return await this.atHome(reading, terms);
    try {
      return await local();
    } catch (error) {
      // A copy that answers so may lack the newest entries.
      const isBehind =
        error instanceof LedgerError && (error.code === "OUT_OF_RANGE" || error.code === "NOT_FOUND");
      if (!isBehind || (signs === undefined && terms.hops > 0)) throw error;
      if (signs === undefined) return await this.atHome(reading, terms);
      const page = { key: "", afterSequence: signs, limit: 1, maxBytes: 0, resumeToken: new Uint8Array() };
      const reached = await this.#soon({ contextId, ...page, minSequence: signs }, terms.signal);
      if (reached === undefined) throw error;
      return await local();
    }
  }

  /** Answers from this node's copy, which may lack an entry only if it is known to have everything that was acknowledged. */
  async #here<Input, Output>({ contextId, local }: Reading<Input, Output>): Promise<Output> {
    const { routing } = this.#parts;
    if (routing.isUnsure(contextId)) throw notCurrent(undefined);
    return await asHome(routing.isCurrent(contextId), local);
  }

  async #elsewhere<Input, Output>(
    { contextId, call, input, answerMs = this.#parts.timing.forwardMs }: Reading<Input, Output>,
    terms: CallTerms,
  ): Promise<Output> {
    const holders = await this.#parts.routing.locate(contextId);
    return await this.#forwarder.atAny({ contextId, call, input, terms, answerMs, writes: false }, holders);
  }

  /** Answers from this node's copy if that gets what is waited for in a short while. */
  async #soon(request: GetRequest, signal: AbortSignal | undefined): Promise<GetResult | undefined> {
    const late = new AbortController();
    const cancel = this.#parts.clock.after(this.#parts.timing.copyLagMs, () => late.abort());
    try {
      return await this.#parts.local.get(request, AbortSignal.any([late.signal, signal ?? late.signal]));
    } catch (error) {
      if (!hasReason(error, "MIN_SEQUENCE_NOT_REACHED") || signal?.aborted === true) throw error;
      return undefined;
    } finally {
      cancel();
    }
  }
}
