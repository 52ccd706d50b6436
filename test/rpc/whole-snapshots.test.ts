import { expect, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import type { Holder } from "../../src/core/shared-pool.ts";
import {
  type SnapshotCall,
  type WholeSnapshot,
  WholeSnapshots,
} from "../../src/api/rpc/large/whole-snapshots.ts";
import type { SnapshotFacts } from "../../src/record/snapshots/snapshots.ts";
import { factsOf } from "../support/ledger-world.ts";
import { greedy, modest } from "../support/two-tenants.ts";

const chunk = new Uint8Array(1024 * 1024);

/** Contexts of 100 MiB, whose snapshots have `chunks` MiB. */
class LargeContexts {
  readonly copied: string[] = [];
  latest = 1;
  chunks = 100;
  heldMax = 0;
  #held = 0;
  readonly #snapshots = new WholeSnapshots();

  async read(contextId: string, holder: Holder = greedy): Promise<WholeSnapshot> {
    const head = {
      latest: this.latest,
      bytes: 100 * chunk.length,
      lamport: 0n,
      appendedAtNs: 0n,
      createdAtNs: 0n,
    };
    const ledger = { describe: async () => ({ contextId, head }), snapshot: () => this.#parts(contextId) };
    const hold = (bytes: number): void => {
      this.#held += bytes;
      this.heldMax = Math.max(this.heldMax, this.#held);
    };
    return await this.#snapshots.read({
      ledger,
      holder,
      contextId,
      hold,
      signal: new AbortController().signal,
    });
  }

  async *#parts(contextId: string): ReturnType<SnapshotCall["ledger"]["snapshot"]> {
    this.copied.push(contextId);
    try {
      for (let i = 0; i < this.chunks; i += 1) yield { kind: "chunk", bytes: chunk };
      yield { kind: "summary", summary: {} as SnapshotFacts, bytes: 0 };
    } finally {
      this.#held = 0;
    }
  }
}

test("a context that is too large is read once for many refusals, and again when it has changed", async () => {
  const contexts = new LargeContexts();
  const refusals = await Promise.all(Array.from({ length: 12 }, () => factsOf(contexts.read("c"))));
  refusals.push(await factsOf(contexts.read("c", modest)));
  for (const facts of refusals) expect(facts).toMatchObject({ reason: "SNAPSHOT_TOO_LARGE" });
  expect(contexts.copied).toEqual(["c"]);
  contexts.latest += 1;
  contexts.chunks = 3;
  expect((await contexts.read("c")).chunks).toHaveLength(3);
});

test("large contexts are copied one at a time, and tenants take turns", async () => {
  const contexts = new LargeContexts();
  const reads = ["a1", "a2", "a3"].map((id) => contexts.read(id, { id, maker: greedy }));
  await Promise.allSettled([...reads, contexts.read("b", modest)]);
  expect(contexts.copied).toEqual(["a1", "b", "a2", "a3"]);
  expect(contexts.heldMax).toBe(limits.answerBytesMax);
});
