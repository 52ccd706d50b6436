import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { hasReason } from "../rules/failures.ts";
import type { Leader } from "./leader.ts";
import { logFailure, type ReplicationParts, replicationTiming, Retry } from "./parts.ts";
import type { Lead } from "../rules/lead.ts";
import type { AdoptRequest, ReplicateItem } from "../rules/peer-messages.ts";

/** A context that this node leads, as the pipes to its followers see it. */
export type PipedContext = Pick<Leader, "lead" | "suspect" | "progressed">;

interface Sent {
  readonly context: PipedContext;
  readonly lead: Lead;
  readonly item: ReplicateItem;
}

/** Reasons of calls that did not get through: nothing else gets through either. */
const nodeReasons: ReadonlySet<string> = new Set([
  ...["PEER_UNREACHABLE", "PEER_LOST", "PEER_TIMEOUT", "PEER_CANCELLED", "PEER_BUSY", "PEER_STARTING"],
]);

/**
 * Everything that goes from the contexts that this node leads to one follower: rows of many contexts share messages,
 * a few of which are under way at a time. While the follower does not answer, nothing is kept for it here.
 */
export class PeerPipe {
  readonly #nodeId: string;
  readonly #parts: ReplicationParts;
  readonly #retry: Retry;
  /** Contexts that may have something to send, oldest first; true if a committed sequence alone is reason enough. */
  #ready = new Map<PipedContext, boolean>();
  /** Contexts that wait for an adoption to end. */
  readonly #waiting = new Set<PipedContext>();
  /** Contexts that are tried again after a while, or were: the others do not wait for them. */
  readonly #resting = new Map<PipedContext, Retry>();
  #inFlight = 0;
  #adopting = 0;
  #isScheduled = false;
  #isStopped = false;

  constructor(nodeId: string, parts: ReplicationParts) {
    this.#nodeId = nodeId;
    this.#parts = parts;
    this.#retry = new Retry(parts, replicationTiming);
  }

  /** A context may have something to send. */
  wake(context: PipedContext, mark: boolean): void {
    if (this.#resting.get(context)?.isWaiting === true) return;
    this.#ready.set(context, mark || this.#ready.get(context) === true);
    this.#schedule();
  }

  /** This node is the leader of a context no more. */
  forget(context: PipedContext): void {
    this.#ready.delete(context);
    this.#waiting.delete(context);
    this.#resting.get(context)?.reset();
    this.#resting.delete(context);
  }

  /** The follower is back, as far as anybody knows: it is tried at once. */
  revive(): void {
    this.#retry.reset();
    for (const [context, retry] of this.#resting) {
      retry.reset();
      this.#ready.set(context, true);
    }
    this.#resting.clear();
    this.#schedule();
  }

  stop(): void {
    this.#isStopped = true;
    for (const retry of [this.#retry, ...this.#resting.values()]) retry.reset();
    this.#ready.clear();
  }

  /** What this turn of the event loop wakes shares a message. */
  #schedule(): void {
    if (this.#isScheduled || this.#isStopped || this.#retry.isWaiting) return;
    this.#isScheduled = true;
    Promise.resolve()
      .then(() => {
        this.#isScheduled = false;
        while (this.#sendSome());
      })
      .catch(reportError);
  }

  /** Sends one message; returns if there may be another. */
  #sendSome(): boolean {
    if (this.#isStopped || this.#retry.isWaiting) return false;
    if (this.#inFlight >= limits.replicateInFlightMax || this.#ready.size === 0) return false;
    if (!this.#parts.view.isAlive(this.#nodeId)) {
      this.#backOff();
      return false;
    }
    const batch: Sent[] = [];
    let bytesLeft: number = limits.replicateBytesMax;
    for (const [context, mark] of [...this.#ready]) {
      if (batch.length >= limits.replicateItemsMax || bytesLeft <= 0) break;
      const { lead } = context;
      const next = lead?.next(this.#nodeId, { bytesMax: bytesLeft, mark });
      if (next?.kind === "send" && lead !== undefined) {
        batch.push({ context, lead, item: next.item });
        for (const { wire } of next.item.rows) bytesLeft -= wire.length;
        if (next.through >= lead.latest) this.#ready.delete(context);
      } else {
        this.#ready.delete(context);
        if (next?.kind === "adopt" && lead !== undefined) this.#adoptSoon(context, lead, next.request);
      }
    }
    if (batch.length === 0) return false;
    this.#inFlight += 1;
    this.#send(batch).catch(reportError);
    return true;
  }

  async #send(batch: readonly Sent[]): Promise<void> {
    try {
      const { results } = await this.#parts.peers.call(
        this.#nodeId,
        "replicate",
        { items: batch.map(({ item }) => item) },
        { timeoutMs: replicationTiming.replicateMs },
      );
      this.#retry.succeeded();
      let isBusy = false;
      for (const [index, { context, lead }] of batch.entries()) {
        const result = results[index] ?? { kind: "busy" };
        isBusy ||= result.kind === "busy" || result.kind === "not-holder";
        if (context.lead !== lead) continue;
        const outcome = lead.answered(this.#nodeId, result);
        if (outcome.again === true) this.#ready.set(context, this.#ready.get(context) ?? false);
        if (result.kind === "busy" || result.kind === "not-holder") this.#ready.set(context, true);
        context.progressed(outcome);
      }
      if (isBusy) this.#backOff();
    } catch (error) {
      const { log, view } = this.#parts;
      const facts = { node: view.nameOf(this.#nodeId) };
      logFailure(log, "a follower did not take what it was sent", error, facts);
      for (const { context, lead } of batch) {
        if (context.lead !== lead) continue;
        lead.failed(this.#nodeId);
        this.#ready.set(context, true);
        context.progressed({});
      }
      this.#backOff();
    } finally {
      this.#inFlight -= 1;
      this.#schedule();
    }
  }

  #adoptSoon(context: PipedContext, lead: Lead, request: AdoptRequest): void {
    if (this.#adopting >= limits.adoptionsMax) {
      lead.adopted(this.#nodeId, undefined);
      this.#waiting.add(context);
      return;
    }
    this.#adopting += 1;
    this.#adopt(context, lead, request).catch(reportError);
  }

  async #adopt(context: PipedContext, lead: Lead, request: AdoptRequest): Promise<void> {
    let trouble: "none" | "context" | "node" = "none";
    try {
      const result = await this.#parts.peers.call(this.#nodeId, "adopt", request, {
        timeoutMs: replicationTiming.adoptMs,
      });
      if (context.lead === lead) {
        const outcome = lead.adopted(this.#nodeId, result);
        if (result.kind !== "stored" && result.kind !== "refused") trouble = "context";
        context.progressed(outcome);
      }
    } catch (error) {
      const isOfNode = !(error instanceof LedgerError) || nodeReasons.has(error.facts.reason);
      trouble = isOfNode ? "node" : "context";
      const { log, view } = this.#parts;
      const facts = { node: view.nameOf(this.#nodeId), context: request.contextId };
      logFailure(log, "a follower did not take a history", error, facts);
      if (hasReason(error, "PEER_COPY_DAMAGED")) await context.suspect(this.#nodeId).catch(() => {});
      if (context.lead === lead) lead.adopted(this.#nodeId, undefined);
    } finally {
      this.#adopting -= 1;
      if (trouble !== "context") this.#resting.delete(context);
      if (trouble === "context" && context.lead === lead) this.#rest(context);
      else if (context.lead !== undefined) this.#ready.set(context, true);
      for (const waiting of this.#waiting) this.#ready.set(waiting, true);
      this.#waiting.clear();
      if (trouble === "node") this.#backOff();
      this.#schedule();
    }
  }

  /** The follower answers, and cannot take this context for now. */
  #rest(context: PipedContext): void {
    if (this.#isStopped) return;
    const retry = this.#resting.getOrInsertComputed(context, () => new Retry(this.#parts, replicationTiming));
    retry.later(() => this.wake(context, true));
    this.#ready.delete(context);
  }

  #backOff(): void {
    if (!this.#isStopped) this.#retry.later(() => this.#schedule());
  }
}
