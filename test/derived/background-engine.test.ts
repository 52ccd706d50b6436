/** Segments are built and merged by an engine that may be starved, and that no erasure or search waits for. */

import { expect, spyOn, test } from "bun:test";
import { erase } from "../erasure/erasing.ts";
import { appendBatch } from "../support/ledger-world.ts";
import { IndexWorld } from "./index-world.ts";

const payloads = ["common secret", ...Array.from({ length: 7 }, (_, at) => `common word${at}`)];

/** `afterWork` runs before the background engine hands in a result. Each entry gets a segment, and eight of them are merged. */
async function serverWith(afterWork: (method: "build" | "merge") => Promise<void>) {
  const world = new IndexWorld();
  const server = world.start({
    builder: { batchEntriesMax: 1 },
    background: (engine) => ({
      build: (...given) => engine.build(...given).finally(() => afterWork("build")),
      merge: (...given) => engine.merge(...given).finally(() => afterWork("merge")),
    }),
  });
  const entries = payloads.map((payload) => ({ payload }));
  await appendBatch(server.ledger, "a", entries);
  return { world, server };
}

test("the engine of searches builds and merges nothing", async () => {
  const { server } = await serverWith(async () => {});
  using build = spyOn(server.engine, "build");
  using merge = spyOn(server.engine, "merge");
  await server.catchUp();
  expect([build.mock.calls, merge.mock.calls]).toEqual([[], []]);
  expect((await server.manifest())?.segments.map(({ entries }) => entries)).toEqual([payloads.length]);
  await server.expectPlainAnswers("common secret");
});

test.each(["build", "merge"])(
  "an erasure overtakes a %s that is held up, and its words stay away",
  async (held) => {
    let isErased = false;
    const { world, server } = await serverWith(async (method) => {
      if (method !== held || isErased) return;
      expect(await server.hits("secret")).toEqual(["a@1"]);
      await erase(server.ledger, "a", 1);
      isErased = true;
    });
    await server.catchUp();
    expect(isErased).toBe(true);
    expect(await world.segmentsWith([(await server.manifest())?.seed ?? 0], "secret")).toEqual([]);
    await server.expectPlainAnswers("common secret");
  },
);

test("a batch that was read and built before an erasure is not stored, and is indexed in the same step", async () => {
  const world = new IndexWorld();
  let erased = 0;
  const server = world.start({
    async afterBuiltBatch() {
      await erase(server.ledger, "a", ++erased);
    },
  });
  await appendBatch(
    server.ledger,
    "a",
    payloads.map((payload) => ({ payload })),
  );
  while (erased === 0) await server.step();
  expect(await world.segmentsWith([(await server.manifest())?.seed ?? 0], "secret")).toEqual([]);
  expect((await server.manifest())?.segments.map(({ entries }) => entries)).toEqual([payloads.length - 1]);
  await server.expectPlainAnswers("common secret");
});

test("a merge that fails in the background is done by the other engine", async () => {
  const { server } = await serverWith(async (method) => {
    if (method === "merge") throw new Error("the thread has ended");
  });
  await server.catchUp();
  expect((await server.manifest())?.segments).toHaveLength(1);
});
