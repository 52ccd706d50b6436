// A rolling upgrade: the LangGraph savers of the previous release and of this checkout take turns on random graphs.
import { afterAll, describe, setDefaultTimeout, test } from "bun:test";
import { ApplicationProcess } from "../../adapters/langgraph/random/application-process.ts";
import type { GraphPlan } from "../../adapters/langgraph/random/graph-plan.ts";
import { TwinThreads } from "../../adapters/langgraph/random/twin-threads.ts";
import { describeLanguages, seeds } from "../../adapters/langgraph/random/world.ts";
import { lacksPrevious, needsPrevious, previous } from "./releases.ts";

setDefaultTimeout(300_000);

const keptSubgraph: GraphPlan = {
  stages: [{ nodes: [{ name: "answer", action: "say" }], sends: 0 }],
  snapshotFrequency: 0,
  keepsState: true,
};
/** Its state is built from writes that begin with the subgraph's pieces, which later turns replace. */
const deltaAroundList: GraphPlan = {
  stages: [{ nodes: [{ name: "agent", subgraph: keptSubgraph, isWrapped: false }], sends: 0 }],
  snapshotFrequency: 1000,
  keepsState: false,
};

/** With the durability `exit`, the subgraph's write names pieces that the paused checkpoint merges into one piece. */
const subgraphBesidePause: GraphPlan = {
  stages: [
    {
      nodes: [
        { name: "question", action: "ask" },
        {
          name: "helper",
          subgraph: {
            stages: [{ nodes: [{ name: "note", action: "note" }], sends: 0 }],
            snapshotFrequency: 0,
            keepsState: false,
          },
          isWrapped: false,
        },
      ],
      sends: 0,
    },
  ],
  snapshotFrequency: 0,
  keepsState: false,
};

describe.skipIf(lacksPrevious)(`with the saver of ${previous.version} ${needsPrevious}`, () => {
  describeLanguages((world, language) => {
    const released = new ApplicationProcess(language, previous.checkout);
    afterAll(() => released[Symbol.asyncDispose]());

    function begin(seed: number, graph?: GraphPlan) {
      const threads = new TwinThreads(world(), seed, graph);
      return { threads, old: threads.newSaver({ name: "old" }, released) };
    }

    test.each(seeds(3, 3, 30))(
      "either saver continues and reads the other's shared lists, seed %d",
      async (seed) => {
        const { threads, old } = begin(seed);
        const current = threads.newSaver();
        await threads.wholeTurn(current, { durability: "sync" });
        await threads.expectSharing();
        await threads.say(current);
        await threads.expectSameState(old);
        for (const saver of [old, current, current, old, current, old]) await threads.change(saver);
        for (const saver of [old, current]) {
          await threads.expectSameHistory(saver);
          await threads.expectSameCheckpoints(saver);
        }
      },
    );

    test.each(seeds(3, 3, 30))(
      "the thread continues after its prune, copy and move, seed %d",
      async (seed) => {
        const { threads, old } = begin(seed);
        const current = threads.newSaver();
        await threads.wholeTurn(current, { durability: "sync" });
        await threads.expectSharing();
        await threads.say(current, { fails: true });
        if (language === "python") {
          const target = await world().postgres.newDatabase();
          await threads.ask(old, { kind: "move", target });
          await threads.expectSameHistory(threads.newSaver({ url: target }));
          await threads.copy(old);
          await threads.expectSameState(current);
        }
        await threads.prune(old);
        await threads.expectSameState(threads.newSaver());
        await threads.finish(current);
        await threads.wholeTurn(current);
        await threads.expectSameCheckpoints(threads.newSaver());
      },
    );

    test.each(["old", "current"])(
      "a finished task of a paused step, whose write names replaced pieces, stays finished after the %s prune",
      async (pruner) => {
        const { threads, old } = begin(1, subgraphBesidePause);
        const current = threads.newSaver();
        await threads.wholeTurn(current, { durability: "sync", fails: false });
        // A write that is planned after the checkpoint is stored would name the merged piece.
        const order = { isAsync: false, putsAfterWriteTo: "messages" };
        await threads.say(current, { durability: "exit", fails: false, ...order });
        await threads.prune(pruner === "old" ? old : threads.newSaver());
        await threads.expectSameState(threads.newSaver());
      },
    );

    test.each(["sync", "async", "exit"] as const)(
      "it prunes and continues a DeltaChannel around a list, durability %s",
      async (durability) => {
        const { threads, old } = begin(1, deltaAroundList);
        const current = threads.newSaver();
        for (let turn = 0; turn < 4; turn++) await threads.say(current, { durability });
        await threads.prune(old);
        await threads.expectSameState(threads.newSaver());
        await threads.say(old);
      },
    );
  });
});
