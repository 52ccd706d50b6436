import { expect, test } from "bun:test";
import { answerSet, CallSets } from "../../../src/cluster/peers/call-sets.ts";
import { callNumber } from "../../../src/cluster/peers/codec.ts";
import type { PeerAnswer, PeerRequest } from "../../../src/cluster/peers/messages.ts";
import { notHome } from "../../../src/cluster/replication/refusals.ts";
import type { LedgerError } from "../../../src/core/errors.ts";
import { limits } from "../../../src/core/limits.ts";
import { FakeParts, unreachable } from "../replication/fake-parts.ts";

/** Node b answers `rows` with one row of as many bytes as were asked for. */
class Pair {
  readonly fake = new FakeParts();
  readonly #sets = new CallSets(this.fake.parts);

  constructor() {
    this.fake.answer = ({ kind, request }) =>
      kind === "set"
        ? answerSet(this.fake.parts.clock, request, (_, one) => this.rows(one as never) as never)
        : this.rows(request);
  }

  get messages(): string[] {
    return this.fake.asked.map(({ kind }) => kind);
  }

  async rows({ contextId, bytesMax }: PeerRequest<"rows">): Promise<PeerAnswer<"rows">> {
    if (contextId === "refused") throw notHome(contextId);
    if (contextId === "slow") await this.fake.time.sleep(5000);
    return { rows: [{ contentHash: new Uint8Array(32), wire: new Uint8Array(bytesMax) }] };
  }

  /** Resolves with the bytes of the answer, or the reason of the error. */
  ask(contextId: string, bytesMax = 1): Promise<number | string | undefined> {
    return this.#sets
      .call("b", "rows", { contextId, after: 0, through: 1, bytesMax }, { timeoutMs: 10_000 })
      .then(
        ({ rows }) => rows[0]?.wire.length,
        (error: LedgerError) => error.facts.reason,
      );
  }

  askAll(sizes: readonly number[]): Promise<unknown[]> {
    return this.fake.time.meanwhile(Promise.all(sizes.map((bytes) => this.ask("x", bytes))));
  }
}

test("calls of one turn share messages, and each gets its own answer", async () => {
  const pair = new Pair();
  const sizes = Array.from({ length: 2 * limits.peerSetCallsMax + 1 }, (_, index) => index + 1);
  expect(await pair.askAll(sizes)).toEqual(sizes);
  expect(pair.messages).toEqual(["set", "set", "rows"]);
});

test("a refused or slow call holds back no other answer", async () => {
  const pair = new Pair();
  const ended: unknown[] = [];
  const all = ["refused", "quick", "slow"].map(async (id) => ended.push([id, await pair.ask(id)]));
  await pair.fake.time.run(1000);
  expect(ended).toEqual([
    ["refused", "NOT_HOME"],
    ["quick", 1],
  ]);
  await pair.fake.time.run(6000);
  await Promise.all(all);
  expect(ended.at(-1)).toEqual(["slow", 1]);
});

test("answers that do not fit into one message come in the next", async () => {
  const pair = new Pair();
  const sizes = Array.from({ length: 20 }, () => limits.peerSetAnswerBytes / 16);
  expect(await pair.askAll(sizes)).toEqual(sizes);
  expect(pair.messages).toEqual(["set", "set"]);
});

test("all calls fail with their message", async () => {
  const pair = new Pair();
  pair.fake.answer = unreachable;
  expect(await pair.askAll([1, 2])).toEqual(["PEER_UNREACHABLE", "PEER_UNREACHABLE"]);
});

test.each(["forward", "claim", "set"] as const)("a set cannot carry %s", async (kind) => {
  const set = { call: callNumber(kind), requests: [new Uint8Array()] };
  await expect(answerSet(new FakeParts().parts.clock, set, unreachable)).rejects.toThrow("knows no call");
});
