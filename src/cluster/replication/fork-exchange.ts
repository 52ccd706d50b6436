import type { PeerAnswer, PeerRequest } from "../peers/messages.ts";
import { forkKey } from "./fork-records.ts";
import { logFailure, type ReplicationParts, Retry } from "./parts.ts";
import { pagesOf } from "./pages.ts";
import { replicationTiming } from "./timing.ts";
import type { ForkRecord } from "../store/tables.ts";
import type { Hasher } from "../../core/hasher.ts";
import { hex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { encodeUtf8 } from "../../core/utf8.ts";

export interface ForkExchangeParts extends ReplicationParts {
  /** Forks of a context have become known here that were not. */
  readonly learned: (contextId: string, from: string) => void;
}

/** A node that is to know the forks of a context. */
interface Listener {
  readonly contextId: string;
  readonly nodeId: string;
}

const printBytes = 8;
const retryMsMax = 30_000;
const exchangesMax = 4;
const callMs = 10_000;

/**
 * Sees to it that every holder of a context knows of its forks. Two nodes that exchange what they know both know all of it
 * afterwards; who has something to tell begins, and tries until the other has answered.
 */
export class ForkExchange {
  readonly #parts: ForkExchangeParts;
  /** Who is to be told, by context and node. */
  readonly #pending = new Map<string, Listener>();
  readonly #retry: Retry;
  #running = 0;
  #isStopped = false;

  constructor(parts: ForkExchangeParts) {
    this.#parts = parts;
    this.#retry = new Retry(parts, { ...replicationTiming, retryMsMax });
  }

  /**
   * Tells every holder of what is known here already: this process does not know whom an earlier one has told. Looks at every
   * context, and only where forks are to be expected.
   */
  async begin(): Promise<void> {
    const { replicas, rules, clock, log } = this.#parts;
    if (rules.writeCopies !== "1") return;
    try {
      for await (const page of pagesOf({ clock }, (...range) => replicas.replicas(...range))) {
        if (this.#isStopped) return;
        for (const { contextId, holders } of page)
          if ((await replicas.forks(contextId, 1)).length > 0)
            for (const nodeId of holders)
              if (nodeId !== this.#parts.view.selfId) this.wake(contextId, nodeId);
      }
    } catch (error) {
      logFailure(log, "some forks were not reported to other nodes", error);
    }
  }

  /** Tells a node soon, if there is anything to tell. */
  wake(contextId: string, nodeId: string): void {
    this.#pending.set(`${nodeId} ${contextId}`, { contextId, nodeId });
    this.#work();
  }

  /** A node may be back. */
  revive(): void {
    this.#retry.reset();
    this.#work();
  }

  stop(): void {
    this.#isStopped = true;
    this.#retry.reset();
    this.#pending.clear();
  }

  /** Resolves when this node and another one know the same forks of a context. Rejects with LedgerError. */
  async exchange(contextId: string, nodeId: string): Promise<void> {
    const { replicas, peers } = this.#parts;
    let forks: readonly ForkRecord[] = [];
    if ((await this.#known(contextId)).length === 0) return;
    // Each round moves a record at least, unless there are more than are kept.
    for (let round = 0; round <= 2 * limits.forksPerContextMax; round += 1) {
      const known = await this.#known(contextId);
      const request = { contextId, known: this.#prints(known), forks };
      const answer = await peers.call(nodeId, "forks", request, { timeoutMs: callMs });
      const told = answer.forks.map((fork) => ({ ...fork, contextId }));
      if (await replicas.recordForks(contextId, told)) this.#parts.learned(contextId, nodeId);
      forks = this.#lacking(await this.#known(contextId), answer.known);
      if (told.length === 0 && forks.length === 0) return;
    }
  }

  /** Takes what another node knows, and tells what this one knows beyond that. */
  async answer(
    from: string,
    { contextId, known, forks }: PeerRequest<"forks">,
  ): Promise<PeerAnswer<"forks">> {
    const told = forks.map((fork) => ({ ...fork, contextId }));
    if (await this.#parts.replicas.recordForks(contextId, told)) this.#parts.learned(contextId, from);
    const own = await this.#known(contextId);
    return { known: this.#prints(own), forks: this.#lacking(own, known) };
  }

  #known(contextId: string): Promise<readonly ForkRecord[]> {
    return this.#parts.replicas.forks(contextId, limits.forksPerContextMax);
  }

  #work(): void {
    if (this.#isStopped || this.#retry.isWaiting) return;
    for (const [key, one] of this.#pending) {
      if (this.#running >= exchangesMax) return;
      this.#pending.delete(key);
      this.#running += 1;
      this.#tell(key, one).catch(reportError);
    }
  }

  /** Never rejects. */
  async #tell(key: string, one: Listener): Promise<void> {
    const { contextId, nodeId } = one;
    const { view, log } = this.#parts;
    try {
      await this.exchange(contextId, nodeId);
      this.#retry.succeeded();
    } catch (error) {
      const facts = { context: contextId, node: view.nameOf(nodeId) };
      logFailure(log, "a node was not told of a fork", error, facts);
      if (!this.#isStopped && (await this.#concerns(one))) this.#pending.set(key, one);
      if (!this.#isStopped) this.#retry.later(() => this.#work());
    }
    this.#running -= 1;
    this.#work();
  }

  /** Returns if a node is to know the forks of a context, as far as this one can tell. */
  async #concerns({ contextId, nodeId }: Listener): Promise<boolean> {
    const replica = await this.#parts.replicas.replica(contextId).catch(() => undefined);
    return replica?.holders.includes(nodeId) === true;
  }

  #prints(forks: readonly ForkRecord[]): Uint8Array {
    return new Uint8Array(forks.flatMap((fork) => [...printOf(fork, this.#parts.hasher)]));
  }

  /** Returns records that are not among those another node knows, as many as a message takes, at least one. */
  #lacking(forks: readonly ForkRecord[], known: Uint8Array): ForkRecord[] {
    const prints = new Set<string>();
    for (let at = 0; at < known.length; at += printBytes)
      prints.add(hex(known.subarray(at, at + printBytes)));
    const lacking: ForkRecord[] = [];
    let bytes = 0;
    for (const fork of forks) {
      if (prints.has(hex(printOf(fork, this.#parts.hasher)))) continue;
      bytes += fork.hashes.length;
      if (lacking.length > 0 && bytes > limits.offerBytesMax) break;
      lacking.push(fork);
    }
    return lacking;
  }
}

function printOf(fork: ForkRecord, hasher: Hasher): Uint8Array {
  return hasher.sha256(encodeUtf8(forkKey(fork))).subarray(0, printBytes);
}
