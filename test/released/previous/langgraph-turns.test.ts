// A rolling upgrade: the LangGraph savers of 0.4.0 and of this checkout take turns on random graphs.
import { afterAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { ApplicationProcess } from "../../adapters/langgraph/random/application-process.ts";
import {
  type GraphPlan,
  hasKeptState,
  hasNestedHandOver,
} from "../../adapters/langgraph/random/graph-plan.ts";
import type { SaverPlan } from "../../adapters/langgraph/random/protocol.ts";
import { SaverError, sharedType, TwinThreads } from "../../adapters/langgraph/random/twin-threads.ts";
import { describeLanguages, seeds } from "../../adapters/langgraph/random/world.ts";
import { beforeCatalog } from "./before-catalog.ts";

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

const saverRefusal = new RegExp(RegExp.escape(sharedType));
/** If a checkpoint names pieces before a shared value, the old command joins them all, which gives no valid JSON. */
const moveRefusal =
  /of another serializer|:(?:__start__|__pregel_tasks):\w+ of \S+ cannot be loaded: Expecting/;

/** Returns false if the old saver has refused a shared value. Wrong results and other errors fail the test. */
async function unlessRefused(comparison: Promise<unknown>, refusal = saverRefusal): Promise<boolean> {
  try {
    await comparison;
    return true;
  } catch (error) {
    if (error instanceof SaverError && refusal.test(error.message)) return false;
    throw error;
  }
}

describe.skipIf(beforeCatalog.isLacking)(`with the saver of 0.4.0 ${beforeCatalog.needs}`, () => {
  describeLanguages((world, language) => {
    const released = new ApplicationProcess(language, beforeCatalog.release.checkout);
    afterAll(() => released[Symbol.asyncDispose]());

    function begin(seed: number, graph?: GraphPlan) {
      const threads = new TwinThreads(world(), seed, graph);
      return { threads, old: threads.newSaver({ name: "old" }, released) };
    }

    test.each(seeds(3, 3, 30))("with sharing off, either saver does everything, seed %d", async (seed) => {
      const { threads, old } = begin(seed);
      const current = threads.newSaver({ shareLists: false });
      await threads.say(current);
      for (const saver of [old, current, current, old, current, old]) await threads.change(saver);
      for (const saver of [old, current]) {
        await threads.expectSameHistory(saver);
        await threads.expectSameCheckpoints(saver);
      }
      expect(await threads.countSharedValues()).toBe(0);
    });

    test.each(seeds(3, 3, 30))(
      "it continues each finished turn, and misreads nothing, seed %d",
      async (seed) => {
        const { threads, old } = begin(seed);
        const current = threads.newSaver();
        for (const options of [{ durability: "sync" } as const, {}]) {
          await threads.say(current, options);
          // Not `old`: JavaScript's saver would read the writes of this paused checkpoint again in its next turn, and refuse them.
          await unlessRefused(threads.expectSameState(threads.newSaver({}, released)));
          await threads.finish(current, options);
          await threads.expectSameState(old);
          // A nested hand-over may leave a subgraph that keeps its state in the middle of its run, as a pause does.
          const mayBePaused = hasKeptState(threads.graph) && hasNestedHandOver(threads.graph);
          if (mayBePaused) {
            await threads.expectSameCheckpoints(current);
            await threads.expectSharing();
            if (!(await unlessRefused(threads.wholeTurn(old)))) return;
          } else await threads.wholeTurn(old);
        }
        await unlessRefused(threads.expectSameHistory(old));
        await unlessRefused(threads.expectSameCheckpoints(old));
        await threads.expectSameCheckpoints(current);
        await threads.expectSharing();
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
          const move = { kind: "move", target } as const;
          const isMoved = await unlessRefused(threads.ask(old, move), moveRefusal);
          if (!isMoved) await threads.ask(current, move);
          await threads.expectSameHistory(threads.newSaver({ url: target }));
          await threads.copy(old);
          await threads.expectSameState(current);
        }
        await threads.prune(old);
        if (await threads.hasWriteWithErasedPiece()) {
          // The task of such a write runs again, as docs/upgrade.md says.
          await threads.expectSameEnd(threads.newSaver());
          return await threads.wholeTurn(current);
        }
        await threads.expectSameState(threads.newSaver());
        await threads.finish(current);
        await threads.wholeTurn(current);
        await threads.expectSameCheckpoints(threads.newSaver());
      },
    );

    describe("a finished task of a paused step, whose write names replaced pieces,", () => {
      async function pause(options: Partial<SaverPlan> = {}): Promise<ReturnType<typeof begin>> {
        const { threads, old } = begin(1, subgraphBesidePause);
        const current = threads.newSaver(options);
        await threads.wholeTurn(current, { durability: "sync", fails: false });
        // A write that is planned after the checkpoint is stored would name the merged piece.
        const order = { isAsync: false, putsAfterWriteTo: "messages" };
        await threads.say(current, { durability: "exit", fails: false, ...order });
        return { threads, old };
      }

      test("runs again after the prune of 0.4.0", async () => {
        const { threads, old } = await pause();
        await threads.prune(old);
        expect(await threads.hasWriteWithErasedPiece()).toBe(true);
        const { next } = await threads.ask(threads.newSaver(), { kind: "state" });
        expect(next).toContain("helper");
        await threads.expectSameEnd(threads.newSaver());
      });

      test("stays finished after the prune of 0.4.0 if sharing is off", async () => {
        const { threads, old } = await pause({ shareLists: false });
        await threads.prune(old);
        await threads.expectSameState(threads.newSaver());
      });

      test("stays finished after the prune of this version", async () => {
        const { threads } = await pause();
        await threads.prune(threads.newSaver());
        await threads.expectSameState(threads.newSaver());
      });
    });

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
