/**
 * Erasure in a cluster. The leader of a context records it; the record replicates like any entry, and each node carries it out by
 * itself. Calls between nodes only hurry that, and find out how far it is.
 *
 * @module
 */

import { fromBinary } from "@bufbuild/protobuf";
import type { EntryReference } from "../../core/causes.ts";
import { asError } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import {
  checkErase,
  type EraseInput,
  type EraseResult,
  type Erasures,
  nothingToErase,
  type Recorded,
} from "../../record/erasure/erasures.ts";
import { EraseResponseSchema } from "../../gen/converge/ledger/v1/erasure_pb.ts";
import {
  ErasedAnswerSchema,
  ErasedRequestSchema,
  RecordErasureSchema,
} from "../../gen/converge/peer/v1/forward_pb.ts";
import { rethrowForClient } from "../../record/ledger/store-failure.ts";
import { eraseMessage } from "../../api/rpc/erasure-service.ts";
import { within } from "../../system/tasks/within.ts";
import type { ClusterCatalog } from "../catalog/cluster-catalog.ts";
import { hasReason } from "../rules/failures.ts";
import type { SharedLedger } from "../shared-ledger.ts";
import { askNode, type ForwardedCall, mapped, plain } from "./call-codecs.ts";
import { type Answer, on } from "./cluster-ledger.ts";
import type { CallTerms, ClusterParts } from "./cluster-parts.ts";
import { Forwarder } from "./forwarder.ts";
import { beforeAppend, mayAppendAgain } from "./outcomes.ts";

const forwardedErase: ForwardedCall<EraseInput, Recorded> = {
  method: "erase",
  question: {
    encode: plain(RecordErasureSchema).encode,
    // The range stays as the client gave it, beyond safe integers too.
    decode(body) {
      const { contextId, from, to, by, reason, idempotencyKey, ifLatest } = fromBinary(
        RecordErasureSchema,
        body,
      );
      return { contextId, from, to, by, reason, idempotencyKey, ifLatest };
    },
  },
  answer: mapped(
    EraseResponseSchema,
    (recorded) => eraseMessage(recorded),
    ({ fromSequence: from, toSequence: to, recordSequence, duplicate }) => ({
      from,
      to,
      recordSequence,
      duplicate,
    }),
  ),
};

/** The record of an erasure. */
interface ErasedPlace extends EntryReference {
  /** True in the second round. */
  readonly ofCatalog: boolean;
}

const askedErased: ForwardedCall<ErasedPlace, boolean> = {
  method: "erased",
  question: plain(ErasedRequestSchema),
  answer: mapped(
    ErasedAnswerSchema,
    (done) => ({ done }),
    ({ done }) => done,
  ),
};

/** A copy gets the record within so long, or counts as behind. */
const recordMs = 2000;
/** After so long a node says that it is still at work. */
const workMs = 3000;
const wayMs = 2000;

export class ClusterErasures implements Erasures {
  /** To calls of other nodes. */
  readonly answers: readonly [string, Answer][] = [
    on(forwardedErase, (input, terms) => this.#record(input, terms)),
    on(askedErased, (place) => this.#isErasedHere(place)),
  ];
  readonly #parts: ClusterParts;
  readonly #local: SharedLedger;
  readonly #catalog: ClusterCatalog;
  readonly #forwarder: Forwarder;
  readonly #finishing = new Map<string, Promise<true>>();

  constructor(parts: ClusterParts, local: SharedLedger, catalog: ClusterCatalog) {
    this.#catalog = catalog;
    this.#parts = parts;
    this.#local = local;
    this.#forwarder = new Forwarder(parts);
  }

  async erase(input: EraseInput, signal: AbortSignal): Promise<EraseResult> {
    const recorded = await this.record(input, signal);
    const record = { contextId: input.contextId, sequence: recorded.recordSequence };
    return { ...recorded, pending: await this.confirm(record, signal) };
  }

  /** Asks all nodes: each has a catalog, and one that has given its copy away may have remains of it in its file. */
  async confirm(place: EntryReference, signal: AbortSignal): Promise<EraseResult["pending"]> {
    const { view } = this.#parts;
    const pending = await this.#askAll(view.roster(), { ...place, ofCatalog: false }, signal);
    // Until now, a catalog could read the entries again from a replica that still had them.
    const others = view.roster().filter((nodeId) => !pending.has(nodeId));
    const inCatalogs = await this.#askAll(others, { ...place, ofCatalog: true }, signal);
    const all = [...pending, ...inCatalogs];
    return all.map(([nodeId, why]) => ({ node: view.nameOf(nodeId), why }));
  }

  finishEarlier(signal: AbortSignal): Promise<void> {
    return this.#local.erasures.finishEarlier(signal);
  }

  async record(input: EraseInput, signal: AbortSignal): Promise<Recorded> {
    checkErase(input);
    return await this.#record(input, { hops: 0, signal });
  }

  async leads(contextId: string): Promise<boolean> {
    const { routing } = this.#parts;
    if ((await routing.route(contextId)).kind !== "here") return false;
    await routing.lead(contextId);
    return true;
  }

  #record(input: EraseInput, terms: CallTerms): Promise<Recorded> {
    const { contextId } = input;
    const { timing } = this.#parts;
    return this.#forwarder.atHome({
      contextId,
      call: forwardedErase,
      input,
      terms,
      writes: true,
      retryMs: timing.appendRetryMs,
      answerMs: timing.waitingReadMs,
      mayRepeat: (error) => mayAppendAgain(error, input.idempotencyKey !== "", this.#parts),
      here: async () => {
        const { routing } = this.#parts;
        const unwritten = (error: unknown): Promise<never> => Promise.reject(beforeAppend(contextId, error));
        // To lead a context that does not exist would begin it.
        if ((await routing.readable(contextId).catch(unwritten)) !== "missing")
          await this.#local
            .describe(contextId)
            .catch((error: unknown) =>
              Promise.reject(hasReason(error, "CONTEXT_NOT_FOUND") ? nothingToErase(contextId) : error),
            );
        await routing.lead(contextId).catch(unwritten);
        return await this.#local.erasures.record(input);
      },
    });
  }

  /** Returns the nodes that have not finished, with the reason of each. */
  async #askAll(
    nodeIds: readonly string[],
    place: ErasedPlace,
    signal: AbortSignal,
  ): Promise<Map<string, string>> {
    const { view } = this.#parts;
    const answers = nodeIds.map(async (nodeId): Promise<[string, string][]> => {
      try {
        while (view.isAlive(nodeId) && !signal.aborted)
          if (await this.#ask(nodeId, place, workMs + wayMs)) return [];
        return [[nodeId, "it does not answer"]];
      } catch (error) {
        const isBehind = hasReason(error, "MIN_SEQUENCE_NOT_REACHED");
        return [[nodeId, isBehind ? "its copy is behind" : asError(error).message]];
      }
    });
    return new Map((await Promise.all(answers)).flat());
  }

  async #ask(nodeId: string, place: ErasedPlace, timeoutMs: number): Promise<boolean> {
    if (nodeId === this.#parts.view.selfId) return await this.#isErasedHere(place);
    return await askNode(this.#parts.relays, nodeId, askedErased, place, { timeoutMs });
  }

  /** Resolves with false if the work goes on. */
  async #isErasedHere(place: ErasedPlace): Promise<boolean> {
    // A node of 0.7.0 asks so before its first erasure or token, and refuses both without an answer.
    if (place.contextId === "") return true;
    const name = `${place.ofCatalog} ${place.sequence} ${place.contextId}`;
    const finishing = this.#finishing.getOrInsertComputed(name, () =>
      this.#finish(place).finally(() => this.#finishing.delete(name)),
    );
    return await within(this.#parts.clock, workMs, finishing, () => false);
  }

  async #finish({ contextId, sequence, ofCatalog }: ErasedPlace): Promise<true> {
    if (ofCatalog) return await this.#catalog.erase(contextId).then(() => true, rethrowForClient);
    const { routing, view, clock } = this.#parts;
    const { replicas, erasures } = this.#local;
    const state = await replicas.acquire(contextId);
    replicas.release(state);
    const hasCopy = state.local !== undefined || (await routing.locate(contextId)).includes(view.selfId);
    const behind = new AbortController();
    const cancel = clock.after(recordMs, () => behind.abort());
    await erasures.finish(contextId, hasCopy ? sequence : 0, behind.signal).finally(cancel);
    if ((await replicas.archives(contextId)).length > 0)
      throw refused(
        "ERASURE_UNFINISHED",
        "it has superseded entries of the context that are not re-appended yet",
      );
    return true;
  }
}
