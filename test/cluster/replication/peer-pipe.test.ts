import { expect, mock, spyOn, test } from "bun:test";
import { LedgerError } from "../../../src/core/errors.ts";
import { limits } from "../../../src/core/limits.ts";
import { delay } from "../../../src/system/tasks/delay.ts";
import { shortAdoptionsMax } from "../../../src/cluster/replication/adoption-queue.ts";
import { replicationTiming } from "../../../src/cluster/replication/timing.ts";
import { PeerPipe, type PipedContext } from "../../../src/cluster/replication/peer-pipe.ts";
import { Lead } from "../../../src/cluster/rules/lead.ts";
import type { ReplicateItem, ReplicateResult } from "../../../src/cluster/rules/peer-messages.ts";
import { FakeParts, unreachable } from "./fake-parts.ts";

type Outcome = Parameters<PipedContext["progressed"]>[0];

class Context implements PipedContext {
  lead: Lead | undefined;
  historyBytes: number = limits.replicaPageBytes;
  readonly outcomes: Outcome[] = [];

  constructor(
    readonly contextId: string,
    latest = 0,
  ) {
    this.lead = new Lead({
      ...{ contextId, selfId: "a", epoch: { counter: 2, nodeId: "a" }, holders: ["a", "b"], required: 2 },
      ...{ start: { latest, root: new Uint8Array() }, committed: 0, bufferBytesMax: 1_000_000 },
    });
  }

  grow(wire = new Uint8Array(100)): void {
    const latest = (this.lead?.latest ?? 0) + 1;
    const row = { contentHash: new Uint8Array(32), wire };
    this.lead?.advanced({ latest, root: Uint8Array.of(latest) }, [row]);
  }

  async suspect(): Promise<void> {}

  progressed(outcome: Outcome): void {
    this.outcomes.push(outcome);
  }
}

function stored({ items }: { items: readonly ReplicateItem[] }): { results: ReplicateResult[] } {
  return { results: items.map(({ after, rows }) => ({ kind: "stored", latest: after + rows.length })) };
}

/** Lets a pipe to `b` have one entry of one context to send for a while. */
async function sendOne(fake: FakeParts, forMs: number): Promise<{ pipe: PeerPipe; context: Context }> {
  const pipe = new PeerPipe("b", fake.parts);
  const context = new Context("c");
  context.grow();
  pipe.wake(context, false);
  await fake.time.run(forMs);
  return { pipe, context };
}

test("PeerPipe puts what many contexts have to send into one message", async () => {
  const fake = new FakeParts();
  fake.answer = ({ request }) => stored(request);
  const pipe = new PeerPipe("b", fake.parts);
  const contexts = [new Context("c1"), new Context("c2")];
  for (const context of contexts) {
    context.grow();
    pipe.wake(context, false);
  }
  await fake.time.run(1);
  expect(fake.asked.map(({ kind }) => kind)).toEqual(["replicate"]);
  expect(contexts.map(({ lead }) => lead?.committed)).toEqual([1, 1]);
});

test("PeerPipe has a few messages under way, and no more", async () => {
  const fake = new FakeParts();
  const pipe = new PeerPipe("b", fake.parts);
  const context = new Context("c");
  for (let message = 0; message < limits.replicateInFlightMax + 5; message++) {
    context.grow();
    pipe.wake(context, false);
    await fake.time.run(1);
  }
  expect(fake.asked.length).toBe(limits.replicateInFlightMax);
});

test("PeerPipe waits longer each time a follower does not answer, up to a bound", async () => {
  const fake = new FakeParts();
  fake.answer = unreachable;
  await sendOne(fake, 20_000);
  const waits = fake.asked.slice(1).map(({ atMs }, index) => atMs - (fake.asked[index]?.atMs ?? 0));
  // Half of the wait is by chance, which is the middle here.
  expect(waits.slice(0, 7).map(Math.round)).toEqual([38, 75, 150, 300, 600, 1200, 1500]);
  expect(Math.round(Math.max(...waits))).toBe(1500);
});

test("PeerPipe asks nothing of the dead, and tries at once when they are back", async () => {
  const fake = new FakeParts();
  fake.answer = ({ request }) => stored(request);
  fake.dead.add("b");
  const { pipe, context } = await sendOne(fake, 5000);
  expect(fake.asked).toEqual([]);
  fake.dead.delete("b");
  pipe.revive();
  await fake.time.run(1);
  expect(context.lead?.committed).toBe(1);
});

test("PeerPipe lets few histories be adopted at a time, and the others after them", async () => {
  const fake = new FakeParts();
  const answers: (() => void)[] = [];
  fake.answer = ({ kind, request }) => {
    if (kind === "replicate") return stored(request);
    return new Promise((resolve) => {
      const { target } = request as { target: { latest: number } };
      answers.push(() => resolve({ kind: "stored", latest: target.latest }));
    });
  };
  const pipe = new PeerPipe("b", fake.parts);
  const contexts = Array.from({ length: limits.adoptionsMax + 3 }, (_, index) => new Context(`c${index}`, 7));
  for (const context of contexts) pipe.wake(context, true);
  await fake.time.run(1);
  expect(answers.length).toBe(limits.adoptionsMax);
  while (answers.length > 0) {
    answers.shift()?.();
    await fake.time.run(1);
  }
  expect(contexts.every(({ lead }) => lead?.committed === 7)).toBe(true);
});

test("PeerPipe does not let other contexts wait for one that a follower cannot take", async () => {
  const fake = new FakeParts();
  fake.answer = ({ kind, request }) => {
    if (kind === "replicate") return stored(request);
    throw new LedgerError("DATA_LOSS", "its copy is damaged", { reason: "OWN_COPY_DAMAGED" });
  };
  const pipe = new PeerPipe("b", fake.parts);
  const [damaged, sound] = [new Context("damaged", 7), new Context("sound")];
  pipe.wake(damaged, true);
  await fake.time.run(20_000);
  const tries = fake.asked.map(({ atMs }, index) => atMs - (fake.asked[index - 1]?.atMs ?? 0));
  expect(tries.slice(1, 5).map(Math.round)).toEqual([38, 75, 150, 300]);
  for (let entry = 1; entry <= 100; entry += 1) {
    sound.grow();
    pipe.wake(sound, false);
    await fake.time.run(1);
    expect(sound.lead?.committed).toBe(entry);
  }
  expect(damaged.lead?.committed).toBe(0);
});

test("PeerPipe tells that a follower is back, also if its first answer is an error about one context", async () => {
  const fake = new FakeParts();
  fake.answer = unreachable;
  const recovered = mock((): void => {});
  new PeerPipe("b", fake.parts, recovered).wake(new Context("damaged", 7), true);
  await fake.time.run(1000);
  expect(recovered).not.toHaveBeenCalled();
  fake.answer = () => {
    throw new LedgerError("DATA_LOSS", "its copy is damaged", { reason: "OWN_COPY_DAMAGED" });
  };
  await fake.time.run(20_000);
  expect(recovered).toHaveBeenCalledTimes(1);
});

test("PeerPipe tells the home who has been promised more", async () => {
  const fake = new FakeParts();
  const promised = { counter: 9, nodeId: "b" };
  fake.answer = () => ({ results: [{ kind: "refused", promised }] });
  const { context } = await sendOne(fake, 1);
  expect(context.outcomes).toContainEqual({ deposedBy: promised });
});

test("PeerPipe keeps nothing once it is stopped", async () => {
  const fake = new FakeParts();
  fake.answer = unreachable;
  const { pipe } = await sendOne(fake, 10);
  pipe.stop();
  const before = fake.asked.length;
  await fake.time.run(60_000);
  expect(fake.asked.length).toBe(before);
});

test.each([
  ["is answered", 10],
  ["is overdue", 10_000],
])("PeerPipe gathers the rows of several contexts until the small message before %s", async (_, answerMs) => {
  const fake = new FakeParts();
  fake.answer = ({ request }) => delay(fake.parts.clock, answerMs).then(() => stored(request));
  const pipe = new PeerPipe("b", fake.parts);
  for (let turn = 0; turn < 6; turn += 1) {
    for (const context of [new Context(`c${turn}`), new Context(`d${turn}`)]) {
      context.grow();
      pipe.wake(context, false);
    }
    await fake.time.run(1);
  }
  await fake.time.run(2 * replicationTiming.gatherMs);
  expect(fake.asked.map(({ atMs, request }) => [atMs, stored(request).results.length])).toEqual([
    [0, 2],
    [Math.min(answerMs, replicationTiming.gatherMs), 10],
  ]);
});

test.each([
  [1000, shortAdoptionsMax],
  [limits.replicaPageBytes / 4, 4 * limits.adoptionsMax],
  [100 * limits.replicaPageBytes, limits.adoptionsMax],
])(
  "PeerPipe lets histories of %d bytes be adopted %d at a time, and leaves the waiting ones alone",
  async (bytes, atOnce) => {
    const fake = new FakeParts();
    fake.answer = ({ kind, request }) =>
      kind === "replicate"
        ? stored(request)
        : delay(fake.parts.clock, 10).then(() => ({ kind: "stored", latest: 7 }));
    const pipe = new PeerPipe("b", fake.parts);
    const contexts = Array.from({ length: 300 }, (_, index) => new Context(`c${index}`, 7));
    using looks = spyOn(Lead.prototype, "next");
    for (const context of contexts) {
      context.historyBytes = bytes;
      pipe.wake(context, true);
    }
    await fake.time.run(1);
    expect(fake.asked.length).toBe(atOnce);
    await fake.time.run(1000);
    expect(contexts.every(({ lead }) => lead?.committed === 7)).toBe(true);
    expect(looks).toHaveBeenCalledTimes(2 * contexts.length);
  },
);

test.each(["dead", "unreachable"])(
  "PeerPipe keeps few rows of all contexts together for a follower that is %s",
  async (state) => {
    const fake = new FakeParts();
    fake.answer = unreachable;
    if (state === "dead") fake.dead.add("b");
    const { pipe } = await sendOne(fake, 1);
    const wire = new Uint8Array(limits.leadBufferBytesMax / 16);
    const contexts = Array.from({ length: 100 }, (_, index) => new Context(`c${index}`));
    for (const context of contexts) {
      context.grow(wire);
      pipe.wake(context, false);
    }
    expect(contexts.filter(({ lead }) => lead?.bufferBytes !== 0).length).toBeLessThanOrEqual(16);
    fake.dead.clear();
    fake.answer = ({ kind, request }) =>
      kind === "replicate" ? stored(request) : { kind: "stored", latest: 1 };
    pipe.revive();
    await fake.time.run(1);
    expect(contexts.every(({ lead }) => lead?.committed === 1)).toBe(true);
  },
);
