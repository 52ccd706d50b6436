/** Rounds over a model of a ledger, with witnesses that answer as the test says. */

import { expect, test } from "bun:test";
import { ByteWriter } from "../../src/core/byte-writer.ts";
import { limits } from "../../src/core/limits.ts";
import type { LogFields } from "../../src/core/log.ts";
import { noWitnesses } from "../../src/core/tlog/policy.ts";
import { headRecord } from "../../src/core/tlog/records.ts";
import type { ContextOutcome } from "../../src/record/witness/context-cosigning.ts";
import { ContextRounds, type ContextRoundsParts } from "../../src/record/witness/context-rounds.ts";
import { referenceHasher as hasher } from "../hash/reference-hasher.ts";

const root = new Uint8Array(32);

class World {
  readonly files = new Map<string, string>();
  answer: (contextId: string) => ContextOutcome["kind"] = () => "cosigned";
  notice: string | undefined;
  debugged: LogFields | undefined;
  readonly #sizes = new Map<string, number>();
  readonly #leaves: Uint8Array[] = [];
  #asked: string[] = [];
  #rounds: ContextRounds | undefined;

  grow(...contextIds: string[]): void {
    for (const contextId of contextIds) {
      const size = (this.#sizes.get(contextId) ?? 0) + 1;
      this.#sizes.set(contextId, size);
      this.#leaves.push(headRecord({ contextId, generation: 1, size, root }));
    }
  }

  /** Begins another process, which has only the files of the one before. */
  async start(patterns = ["audit/*", "orders"]): Promise<void> {
    const cosigned = new Map<string, { generation: number; size: number }>();
    const cosign = async (contextId: string): Promise<ContextOutcome> => {
      this.#asked.push(contextId);
      const [kind, size] = [this.answer(contextId), this.#sizes.get(contextId) ?? 0];
      if (kind !== "cosigned") return { kind, answers: [] };
      cosigned.set(contextId, { generation: 1, size });
      return { kind, checkpoint: { size, root, origin: "", note: "", policy: "" } };
    };
    this.#rounds = new ContextRounds({
      local: () => this.#ledger(),
      contexts: { cosign, cosignedSize: (contextId) => cosigned.get(contextId) },
      cosigning: { policy: { ...noWitnesses, quorum: "outsider" } },
      patterns,
      files: {
        read: async (name) => this.files.get(name),
        write: async (name, text) => void this.files.set(name, text),
        pathOf: (name) => name,
      },
      hasher,
      log: { debug: (_, fields) => void (this.debugged = fields) },
      notices: {
        raise: (_, { detail }) => void (this.notice = detail),
        clear: () => (this.notice = undefined),
      },
    });
    await this.#rounds.start();
  }

  /** Returns the contexts for which the witnesses were asked. */
  async round(): Promise<string[]> {
    this.#asked = [];
    await this.#rounds?.round(new AbortController().signal);
    return this.#asked;
  }

  #ledger(): ReturnType<ContextRoundsParts["local"]> {
    return {
      list: async ({ prefix, startAfter, limit }) => {
        const ids = [...this.#sizes.keys()].filter((id) => id.startsWith(prefix) && id > startAfter).sort();
        const head = { lamport: 0n, appendedAtNs: 0n, bytes: 0, createdAtNs: 0n };
        const contexts = ids
          .slice(0, limit)
          .map((contextId) => ({ contextId, head: { ...head, latest: this.#sizes.get(contextId) ?? 0 } }));
        return { contexts, more: ids.length > limit };
      },
      integrity: {
        checkpoint: async () => ({ origin: "ledger/n1", size: this.#leaves.length, root, note: "" }),
        entryBundle: async (_, { index, width }) => {
          const bundle = new ByteWriter();
          for (const leaf of this.#leaves.slice(256 * index, 256 * index + width))
            bundle.u8(0).u8(leaf.length).raw(leaf);
          return { bytes: bundle.copy(), isFull: width === 256 };
        },
      },
    };
  }
}

const many = (count: number): string[] =>
  Array.from({ length: count }, (_, at) => `audit/${String(at).padStart(5, "0")}`);

test("a round asks for the chosen contexts that have grown, also while no process ran", async () => {
  const world = new World();
  world.grow("audit/1", "audit/2", "orders", "orders/old", "other");
  await world.start();
  expect(await world.round()).toEqual(["audit/1", "audit/2", "orders"]);
  expect(await world.round()).toEqual([]);
  world.grow("audit/2", "other", "audit/2", "audit/3");
  await world.start();
  expect(await world.round()).toEqual(["audit/2", "audit/3"]);
  await world.start(["o*"]);
  expect(await world.round()).toEqual(["orders", "orders/old", "other"]);
});

test.each(["", "null", '{"scope":1}', '{"sweep":{}}'])(
  "the damaged progress %j costs a sweep",
  async (text) => {
    const world = new World();
    world.grow("orders");
    world.files.set("cosigned-contexts", text);
    await world.start();
    expect(await world.round()).toEqual(["orders"]);
  },
);

test("a round is bounded, and the next ones ask for the rest", async () => {
  const world = new World();
  const contextIds = many(limits.contextsPerRoundMax + 300);
  world.grow(...contextIds);
  await world.start();
  for (const source of ["sweep", "log of logs"]) {
    const first = await world.round();
    expect([source, first.length]).toEqual([source, limits.contextsPerRoundMax]);
    expect([...first, ...(await world.round())]).toEqual(contextIds);
    world.grow(...contextIds);
  }
});

test("while the witnesses are away a round ends early, and nothing is skipped", async () => {
  const world = new World();
  await world.start();
  await world.round();
  world.grow(...many(300));
  world.answer = () => "away";
  expect((await world.round()).length).toBeLessThanOrEqual(8);
  expect(world.notice).toContain("no context is cosigned");
  world.answer = () => "cosigned";
  await world.start();
  expect([await world.round(), world.notice]).toEqual([many(300), undefined]);
});

test("a refused context holds up no other, and is tried again ever more rarely until it is cosigned", async () => {
  const world = new World();
  await world.start();
  await world.round();
  world.grow(...many(20));
  world.answer = (contextId) => (contextId === "audit/00003" ? "refused" : "cosigned");
  expect(await world.round()).toEqual(many(20));
  const counts: number[] = [];
  for (let round = 0; round < 8; round++) counts.push((await world.round()).length);
  expect(counts).toEqual([1, 0, 1, 0, 0, 0, 1, 0]);
  expect(world.notice).toContain("a context is not cosigned");
  expect(world.notice).not.toContain("audit/");
  expect(world.debugged).toMatchObject({ contextId: "audit/00003" });
  world.answer = () => "cosigned";
  await world.start();
  expect(await world.round()).toContain("audit/00003");
  expect(world.notice).toBeUndefined();
});
