import { hex } from "../../../../src/core/hex.ts";
import { SeededRandom } from "../../harness/seeded-random.ts";
import { append, askPatiently, isExpected } from "../client-calls.ts";
import type { Ack } from "../clients.ts";
import type { SimulatedNode } from "../node.ts";
import { Readers } from "../readers.ts";
import type { World } from "../world.ts";

/** Long enough to wait for a silent node and try again, and short enough to leave creations unfinished. */
const deadlineMs = 2500;

/** Clients that make one call each. What fails is not repeated, so no retry mends what it leaves behind. */
export class ShortClients {
  /** Oldest first. */
  readonly contextIds: string[] = [];
  readonly acks: Ack[] = [];
  readonly batches: { readonly contextId: string; readonly keys: readonly string[] }[] = [];
  readonly readers: Readers;
  unknown = 0;
  /** Calls that have not ended. */
  pending = 0;
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #violated: (text: string) => void;
  /** The highest acknowledged sequence of each context. */
  readonly #acknowledged = new Map<string, number>();

  constructor(world: World, violated: (text: string) => void) {
    this.#world = world;
    this.#random = new SeededRandom(world.seed, 100);
    this.#violated = violated;
    this.readers = new Readers(world, violated);
  }

  newContext(): string {
    const contextId = `s${this.contextIds.length}`;
    this.contextIds.push(contextId);
    return contextId;
  }

  /** Appends to one new context at most of the nodes, at about the same time. */
  race(): void {
    const contextId = this.newContext();
    const spreadMs = this.#random.pick([0, 5, 400]);
    for (const node of this.#world.running())
      if (this.#random.chance(0.7))
        this.#world.time.after(this.#random.exponential(spreadMs), () => void this.append(node, contextId));
  }

  /** Reads or extends a context at any node, mostly one of which that node lacks acknowledged entries. */
  async revisit(): Promise<void> {
    const running = this.#world.running();
    if (running.length === 0 || this.contextIds.length === 0) return;
    const node = this.#random.pick(running);
    const lacking = this.#random.chance(0.7) ? await this.#lackedBy(node) : [];
    const contextId = this.#random.pick(lacking.length > 0 ? lacking : this.contextIds);
    void (this.#random.chance(0.5) ? this.read(node, contextId) : this.append(node, contextId));
  }

  /** Of the newest contexts that a node lacks entries of, returns those with the fewest full copies. */
  async #lackedBy(node: SimulatedNode): Promise<readonly string[]> {
    const lacked: { contextId: string; copies: number }[] = [];
    for (const [contextId, sequence] of [...this.#acknowledged].slice(-16)) {
      const hasAll = async ({ disk }: SimulatedNode): Promise<boolean> =>
        ((await disk.contents.head(contextId))?.latest ?? 0) >= sequence;
      if (await hasAll(node)) continue;
      const copies = (await Promise.all(this.#world.present().map(hasAll))).filter(Boolean).length;
      lacked.push({ contextId, copies });
    }
    const fewest = Math.min(...lacked.map(({ copies }) => copies));
    return lacked.filter(({ copies }) => copies === fewest).map(({ contextId }) => contextId);
  }

  /** Resolves with whether it was acknowledged. */
  append(node: SimulatedNode, contextId: string): Promise<boolean> {
    const writer = this.batches.length;
    const keys = Array.from(
      { length: this.#random.chance(0.15) ? 3 : 1 },
      (_, count) => `w${writer}-${count}`,
    );
    this.batches.push({ contextId, keys });
    return this.#attempt(async () => {
      const terms = { minCopies: 0, timeoutMs: deadlineMs };
      const receipts = await askPatiently(this.#world.time, node, (running) =>
        append(running, contextId, keys, terms, this.#random.chance(0.7)),
      );
      for (const [count, { sequence, id, contentHash }] of receipts.entries()) {
        const hash = hex(contentHash);
        this.#world.trace.note(this.#world.time.nowMs, node.nodeId, "acknowledges", contextId, sequence);
        this.acks.push({ contextId, writer, count, key: keys[count] ?? "", sequence, id, hash });
        this.#acknowledged.set(contextId, Math.max(sequence, this.#acknowledged.get(contextId) ?? 0));
        if (this.#isFinal) this.readers.see(contextId, sequence, hash);
      }
      // The followers have not heard yet that it is committed.
      if (this.#random.chance(0.25)) void this.read(this.#random.pick(this.#world.present()), contextId);
    });
  }

  /** Resolves with whether it was answered. */
  read(node: SimulatedNode, contextId: string): Promise<boolean> {
    const { time, reads } = this.#world;
    const acknowledged = this.#acknowledged.get(contextId) ?? 0;
    return this.#attempt(() =>
      askPatiently(time, node, async (running) => {
        const read = reads.begin(contextId, running);
        const { entries } = await running.cluster.get(read.request);
        if (!this.#isFinal) return;
        for (const { sequence, contentHash } of entries)
          this.readers.see(contextId, sequence, hex(contentHash));
        if (entries.length < acknowledged && !read.mayBeStale)
          this.#violated(
            `stale: machine ${node.machine} shows ${entries.length} of ${acknowledged} acknowledged entries of ${contextId}, ` +
              `from the copy of ${read.servedBy}, at ${Math.round(time.nowMs)} ms`,
          );
      }),
    );
  }

  get #isFinal(): boolean {
    return this.#world.rules.writeCopies !== "1";
  }

  async #attempt(call: () => Promise<void>): Promise<boolean> {
    this.pending += 1;
    try {
      await call();
      return true;
    } catch (error) {
      this.unknown += 1;
      if (!isExpected(error)) this.#violated(`error: ${String(error)}`);
      return false;
    } finally {
      this.pending -= 1;
    }
  }
}
