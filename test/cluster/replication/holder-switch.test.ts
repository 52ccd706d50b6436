import { describe, expect, test } from "bun:test";
import { type ContextUses, Follower } from "../../../src/cluster/replication/follower.ts";
import { HolderSwitch } from "../../../src/cluster/replication/holder-switch.ts";
import type { Replicas } from "../../../src/cluster/replication/replicas.ts";
import { SharedContext } from "../../../src/cluster/replication/shared-context.ts";
import { noEpoch } from "../../../src/cluster/rules/epoch.ts";
import type { HolderChange } from "../../../src/cluster/rules/holder-change.ts";
import { Lead } from "../../../src/cluster/rules/lead.ts";
import type { Terms } from "../../../src/cluster/rules/terms.ts";
import type { Replica } from "../../../src/cluster/store/tables.ts";
import type { ContextState } from "../../../src/record/ledger/context-state.ts";
import { type AskedPeer, FakeParts, unreachable } from "./fake-parts.ts";
import { holding, later, own, terms } from "./later-holders.ts";

const position = { latest: 5, root: new Uint8Array() };
const adding: HolderChange = { kind: "add", nodeId: "d", holders: ["a", "b", "c", "d"] };
const removing: HolderChange = { kind: "remove", nodeId: "c", holders: ["a", "b"] };

/** Node a leads a context that is as long as `latest` says, and writes down what it does about a change. */
function leading(
  acked: readonly string[] = ["b", "c"],
  holders: readonly string[] = ["a", "b", "c"],
  latest = (): number => 5,
) {
  const fake = new FakeParts();
  const steps: string[] = [];
  const lead = new Lead({
    ...{ contextId: "x", selfId: "a", epoch: { counter: 3, nodeId: "a" }, holders },
    ...{ required: 2, start: position, committed: 5, bufferBytesMax: 1000 },
  });
  for (const nodeId of acked) lead.adopted(nodeId, { kind: "stored", latest: 5 });
  const accepted = { holders, promised: lead.epoch, accepted: lead.epoch, committed: 5, leaving: false };
  const copy = {
    ...{ contextId: "x", parts: fake.parts },
    shared: { pausedBy: new Set(), idle: async () => void steps.push("pause") },
    leader: {
      lead,
      heard: noEpoch,
      hear: () => {},
      begin: () => void steps.push("start"),
      end: () => void steps.push("end"),
    },
    position: async () => ({ ...position, latest: latest() }),
    holding: async () => ({ ...position, ...accepted }),
    holdPromise: async (_: unknown, act: (now: Terms) => Promise<void>) => await act(accepted),
    save: async (next: Terms) => void steps.push(next.accepted === lead.epoch ? "promise" : "store"),
  };
  fake.answer = ({ kind, to, request }: AskedPeer) => {
    if (kind === "prepare") return { kind: "promised", ...position, ...accepted };
    const { target, holders: told } = request as { target?: { latest: number }; holders: string[] };
    steps.push(kind === "adopt" ? `copy under ${told.join("")}` : `tell ${to}`);
    return { kind: "stored", latest: target?.latest ?? 5 };
  };
  const changes = new HolderSwitch(copy as unknown as Follower);
  const run = async (change: HolderChange): Promise<string> => {
    const over = changes.change(change).then(
      () => "done",
      (error: Error) => error.message,
    );
    await fake.time.run(30_000);
    return await over;
  };
  return { fake, steps, run, changes };
}

const copied = ["copy under abc", "copy under abc"];

describe("a change of holders", () => {
  test("lets a newcomer copy what is missing, has the new epoch promised, and tells everybody", async () => {
    const { steps, run } = leading();
    expect(await run(adding)).toBe("done");
    const told = ["tell b", "tell c", "tell d"];
    expect(steps).toEqual([copied[0] ?? "", "pause", copied[1] ?? "", "promise", "store", ...told, "start"]);
  });

  test("tells one that goes last", async () => {
    const { steps, run } = leading();
    expect(await run(removing)).toBe("done");
    expect(steps).toEqual(["pause", "promise", "store", "tell b", "tell c", "start"]);
  });

  test("tells one that goes nothing if the others may not know", async () => {
    const { fake, steps, run } = leading();
    const { answer } = fake;
    fake.answer = (asked) =>
      asked.kind === "holders" && asked.to === "b" ? { kind: "behind", latest: 1 } : answer(asked);
    expect(await run(removing)).toContain("fewer answer");
    expect(steps).toEqual(["pause", "promise", "store", "end"]);
  });

  test("does not wait for one that goes and does not answer", async () => {
    const { fake, steps, run } = leading();
    const { answer } = fake;
    fake.answer = (asked) =>
      asked.to === "c" && asked.kind === "holders" ? new Promise(() => {}) : answer(asked);
    expect(await run(removing)).toBe("done");
    expect(steps).toEqual(["pause", "promise", "store", "tell b", "start"]);
  });

  test("waits for the second of two if a third comes", async () => {
    const { fake, steps, run } = leading(["b"], ["a", "b"]);
    const { answer } = fake;
    fake.answer = async (asked) => {
      if (asked.kind === "holders" && asked.to === "b") await fake.time.sleep(100);
      return answer(asked);
    };
    expect(await run({ kind: "add", nodeId: "c", holders: ["a", "b", "c"] })).toBe("done");
    expect(steps.slice(-3)).toEqual(["tell c", "tell b", "start"]);
  });

  test.each([
    ["nobody promises the new epoch", "prepare", ["promise"]],
    ["nobody takes the new holders", "holders", ["promise", "store"]],
  ] as const)("does not begin if %s", async (_, kind, expected) => {
    const { fake, steps, run } = leading();
    const { answer } = fake;
    fake.answer = (asked) => (asked.kind === kind ? { kind: "busy" } : answer(asked));
    expect(await run(adding)).toContain("fewer answer");
    expect(steps.slice(3)).toEqual([...expected, "end"]);
  });

  test("does not begin if two of four know", async () => {
    const { fake, steps, run } = leading();
    const { answer } = fake;
    fake.answer = (asked) =>
      asked.kind === "holders" && asked.to !== "d" ? { kind: "behind", latest: 1 } : answer(asked);
    expect(await run(adding)).toContain("fewer answer");
    expect(steps).not.toContain("start");
  });

  test("waits until enough holders have everything under this epoch, and stays the leader if they have not", async () => {
    const { steps, run } = leading([]);
    expect(await run(removing)).toContain("fewer answer");
    expect(steps).toEqual(["pause"]);
  });

  test("ends if somebody has accepted a later epoch", async () => {
    const { fake, steps, run } = leading();
    const { answer } = fake;
    const other = { counter: 4, nodeId: "0" };
    fake.answer = (asked) =>
      asked.kind === "prepare" ? { ...(answer(asked) as object), accepted: other } : answer(asked);
    expect(await run(adding)).toContain("another node is taking over");
    expect(steps.slice(-2)).toEqual(["promise", "end"]);
  });

  test.each([
    [900, 1],
    [5000, 8],
  ])(
    "copies until little is missing of a context that grows by %i entries a copy",
    async (growth, copies) => {
      let latest = 0;
      const { steps, run } = leading(undefined, undefined, () => (latest += growth));
      await run(adding);
      expect(steps.indexOf("pause")).toBe(copies);
    },
  );
});

test("one that is no holder is told so once enough holders have accepted the epoch", async () => {
  const { fake, steps, changes } = leading([]);
  await changes.tell("d");
  expect(fake.asked).toEqual([]);
  const some = leading(["b"]);
  await some.changes.tell("b");
  expect(some.fake.asked).toEqual([]);
  await some.changes.tell("d");
  expect([steps, some.steps]).toEqual([[], ["tell d"]]);
});

test.each([
  ["enough of the later holders have accepted", [later, later], true],
  ["one of them has alone", [later, own], false],
  ["nobody else answers", [later, undefined], false],
] as const)(
  "a node believes that it is no holder any more only if enough know: %s",
  async (_, answers, isLeaving) => {
    const fake = new FakeParts();
    const saved: Replica[] = [];
    const replicas = { save: async (_state: unknown, next: Replica) => void saved.push(next) };
    const replica = { ...terms(["a", "b", "c"]), contextId: "x", digestItem: undefined };
    const state = { id: "x", local: { latest: 5 } } as ContextState;
    const observer = { stored: () => {}, visible: () => {}, cut: () => {}, reassigned: () => {} };
    state.shared = new SharedContext(state, replica, observer);
    const uses: Partial<ContextUses> = { holdersChanged: () => {} };
    const parts = { ...fake.parts, replicas: replicas as Partial<Replicas> as Replicas };
    const follower = new Follower(parts, state, uses as ContextUses);
    const of = ["b", "c", "d"];
    fake.answer = ({ to }) => {
      const accepted = [answers[0], answers[1], noEpoch][of.indexOf(to)];
      return accepted === undefined ? unreachable() : { holding: holding(of, accepted) };
    };
    expect(await follower.learn(holding(of))).toBe(isLeaving);
    expect(saved.map(({ leaving }) => leaving)).toEqual(isLeaving ? [true] : []);
  },
);
