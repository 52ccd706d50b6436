import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { hasReason } from "../rules/failures.ts";
import { AdoptionQueue } from "./adoption-queue.ts";
import type { Leader } from "./leader.ts";
import { logFailure, type ReplicationParts, Retry } from "./parts.ts";
import { replicationTiming } from "./timing.ts";
import type { Lead } from "../rules/lead.ts";
import type { AdoptRequest, ReplicateItem } from "../rules/peer-messages.ts";

/** A context that this node leads, as the pipes to its followers see it. */
export type PipedContext = Pick<Leader, "lead" | "historyBytes" | "suspect" | "progressed">;

interface Sent {
  readonly context: PipedContext;
  readonly lead: Lead;
  readonly item: ReplicateItem;
}

/** Reasons of calls that did not get through: nothing else gets through either. */
const nodeReasons: ReadonlySet<string> = new Set([
  ...["PEER_UNREACHABLE", "PEER_LOST", "PEER_TIMEOUT", "PEER_CANCELLED", "PEER_BUSY", "PEER_STARTING"],
]);

const smallMessageBytes = limits.replicateBytesMax / 4;

/**
 * Everything that goes from the contexts that this node leads to one follower: rows of many contexts share messages,
 * a few of which are under way at a time. While the follower is silent, few rows are kept for it, and no context stays in memory
 * for its sake: a comparison finds those that were forgotten.
 */
export class PeerPipe {
  readonly #nodeId: string;
  readonly #parts: ReplicationParts;
  readonly #retry: Retry;
  readonly #recovered: () => void;
  /** Contexts that may have something to send, oldest first; true if a committed sequence alone is reason enough. */
  readonly #ready = new Map<PipedContext, boolean>();
  readonly #adoptions = new AdoptionQueue<PipedContext>();
  /** Contexts that are tried again after a while, or were: the others do not wait for them. */
  readonly #resting = new Map<PipedContext, Retry>();
  #inFlight = 0;
  /** The small message that the next one waits for. */
  #awaited: { readonly batch: readonly Sent[]; readonly cancel: () => void } | undefined;
  /** True from a call that did not get through until one does. */
  #hasFailed = false;
  /** At least the bytes of the rows that were kept for the follower since it fell silent. */
  #keptBytes = 0;
  #isScheduled = false;
  #isStopped = false;

  /** `recovered` is called when the follower answers again after a failure. */
  constructor(nodeId: string, parts: ReplicationParts, recovered: () => void = () => {}) {
    this.#recovered = recovered;
    this.#nodeId = nodeId;
    this.#parts = parts;
    this.#retry = new Retry(parts, replicationTiming);
  }

  /** True while rows or marks are on their way to a follower that answers. */
  get isSending(): boolean {
    return !this.#isSilent && (this.#inFlight > 0 || this.#ready.size > 0);
  }

  /** False while the follower is silent, or cannot take this context. */
  delivers(context: PipedContext): boolean {
    return !this.#isSilent && !this.#resting.has(context);
  }

  /** A context may have something to send. */
  wake(context: PipedContext, mark: boolean): void {
    if (!mark && this.#isSilent) this.#boundKeptRows(context);
    if (this.#resting.get(context)?.isWaiting === true) return;
    this.#ready.set(context, mark || this.#ready.get(context) === true);
    this.#schedule();
  }

  /** This node is the leader of a context no more. */
  forget(context: PipedContext): void {
    this.#ready.delete(context);
    this.#adoptions.delete(context);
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
    this.#awaited?.cancel();
  }

  get #isSilent(): boolean {
    return this.#hasFailed || !this.#parts.view.isAlive(this.#nodeId);
  }

  get #isPaused(): boolean {
    return this.#isStopped || this.#retry.isWaiting;
  }

  /** All contexts together keep as much for a silent follower as one may. It adopts the histories of the others. */
  #boundKeptRows({ lead }: PipedContext): void {
    if (this.#keptBytes <= limits.leadBufferBytesMax) this.#keptBytes += lead?.bufferBytes ?? 0;
    else lead?.failed(this.#nodeId);
  }

  #answered(): void {
    this.#retry.succeeded();
    if (this.#hasFailed) this.#recovered();
    this.#hasFailed = false;
    this.#keptBytes = 0;
  }

  /** What this turn of the event loop wakes shares a message. */
  #schedule(): void {
    if (this.#isScheduled || this.#isPaused) return;
    this.#isScheduled = true;
    Promise.resolve()
      .then(() => {
        this.#isScheduled = false;
        if (this.#ready.size === 0 && this.#adoptions.isEmpty) return;
        if (!this.#parts.view.isAlive(this.#nodeId)) return this.#backOff();
        while (this.#sendSome());
        while (this.#adoptNext());
      })
      .catch(reportError);
  }

  /** Sends one message; returns if there may be another. */
  #sendSome(): boolean {
    if (this.#isPaused || this.#awaited !== undefined) return false;
    if (this.#inFlight >= limits.replicateInFlightMax || this.#ready.size === 0) return false;
    const batch: Sent[] = [];
    let bytesLeft: number = limits.replicateBytesMax;
    for (const [context, mark] of this.#ready) {
      if (batch.length >= limits.replicateItemsMax || bytesLeft <= 0) break;
      const { lead } = context;
      const next = lead?.next(this.#nodeId, { bytesMax: bytesLeft, mark });
      if (next?.kind === "send" && lead !== undefined) {
        batch.push({ context, lead, item: next.item });
        for (const { wire } of next.item.rows) bytesLeft -= wire.length;
        if (next.through >= lead.latest) this.#ready.delete(context);
      } else {
        this.#ready.delete(context);
        if (next?.kind !== "adopt") continue;
        // The request is made again when its turn comes, for the history of that moment.
        lead?.adopted(this.#nodeId, undefined);
        this.#adoptions.add(context);
      }
    }
    if (batch.length === 0) return false;
    this.#inFlight += 1;
    const bytes = limits.replicateBytesMax - bytesLeft;
    if (batch.length > 1 && bytes > 0 && bytes < smallMessageBytes) this.#gatherBehind(batch);
    this.#send(batch).catch(reportError);
    return true;
  }

  /**
   * Each message with rows costs the follower a commit, so while several contexts are written the next one gathers rows until this
   * one is answered. The wait is bounded, because one slow context delays the answer for all.
   */
  #gatherBehind(batch: readonly Sent[]): void {
    const cancel = this.#parts.clock.after(replicationTiming.gatherMs, () => this.#sendAfter(batch));
    this.#awaited = { batch, cancel };
  }

  #sendAfter(batch: readonly Sent[]): void {
    if (this.#awaited?.batch === batch) {
      this.#awaited.cancel();
      this.#awaited = undefined;
    }
    this.#schedule();
  }

  async #send(batch: readonly Sent[]): Promise<void> {
    try {
      const { results } = await this.#parts.peers.call(
        this.#nodeId,
        "replicate",
        { items: batch.map(({ item }) => item) },
        { timeoutMs: replicationTiming.replicateMs },
      );
      this.#answered();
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
      this.#hasFailed = true;
      for (const { context, lead } of batch) {
        if (context.lead !== lead) continue;
        lead.failed(this.#nodeId);
        this.#ready.set(context, true);
        context.progressed({});
      }
      this.#backOff();
    } finally {
      this.#inFlight -= 1;
      this.#sendAfter(batch);
    }
  }

  /** Begins one adoption; returns if there may be another. */
  #adoptNext(): boolean {
    const context = this.#isPaused ? undefined : this.#adoptions.next();
    if (context === undefined) return false;
    const { lead } = context;
    const request = lead?.beginAdoption(this.#nodeId);
    if (lead !== undefined && request !== undefined) this.#adopt(context, lead, request).catch(reportError);
    return true;
  }

  async #adopt(context: PipedContext, lead: Lead, request: AdoptRequest): Promise<void> {
    const release = this.#adoptions.reserve(context.historyBytes);
    let trouble: "none" | "context" | "node" = "none";
    try {
      const result = await this.#parts.peers.call(this.#nodeId, "adopt", request, {
        timeoutMs: replicationTiming.adoptMs,
      });
      this.#answered();
      if (context.lead === lead) {
        const outcome = lead.adopted(this.#nodeId, result);
        if (result.kind !== "stored" && result.kind !== "refused") trouble = "context";
        context.progressed(outcome);
      }
    } catch (error) {
      const isOfNode = !(error instanceof LedgerError) || nodeReasons.has(error.facts.reason);
      trouble = isOfNode ? "node" : "context";
      if (isOfNode) this.#hasFailed = true;
      else this.#answered();
      const { log, view } = this.#parts;
      const facts = { node: view.nameOf(this.#nodeId), context: request.contextId };
      logFailure(log, "a follower did not take a history", error, facts);
      if (hasReason(error, "PEER_COPY_DAMAGED")) await context.suspect(this.#nodeId).catch(() => {});
      if (context.lead === lead) lead.adopted(this.#nodeId, undefined);
    } finally {
      release();
      if (trouble !== "context") this.#resting.delete(context);
      if (trouble === "context" && context.lead === lead) this.#rest(context);
      else if (context.lead !== undefined) this.#ready.set(context, true);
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
