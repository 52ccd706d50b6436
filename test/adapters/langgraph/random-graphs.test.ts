// Random graphs with subgraphs have the same states and histories on a ledger as on PostgresSaver.
import { expect, setDefaultTimeout, test } from "bun:test";
import { crashSafe } from "./random/graph-plan.ts";
import { TwinThreads } from "./random/twin-threads.ts";
import { describeLanguages, seeds } from "./random/world.ts";

setDefaultTimeout(300_000);

const changes = 8;
const victims = [["server", "application"], ["server"], ["application"]];

describeLanguages((world, language) => {
  test.each(seeds(1, 12, 100))("two savers take turns, seed %d", async (seed) => {
    const threads = new TwinThreads(world(), seed);
    const [first, second] = [threads.newSaver({ name: "first" }), threads.newSaver({ name: "second" })];
    await threads.say(first);
    for (let done = 0; done < changes; done++)
      await threads.change(threads.random.pick([first, first, second]));
    await threads.wholeTurn(first, { durability: "sync" });
    await threads.expectSameHistory(first);
    await threads.expectSameCheckpoints(threads.newSaver());
    await threads.expectSharing();
  });

  test.each(seeds(1, 12, 100))("housekeeping changes no state and no step, seed %d", async (seed) => {
    const threads = new TwinThreads(world(), seed);
    const saver = threads.newSaver();
    await threads.wholeTurn(saver);
    await threads.say(saver);
    const moves = language === "python" ? (["copy", "move", "dump"] as const) : (["dump"] as const);
    const chores = [...moves, "prune", "editLost", "fork", "finish", "sayDuringPrune", ...moves] as const;
    for (const chore of chores) {
      await threads[chore](saver);
      await threads.expectSameState(threads.newSaver());
    }
    await threads.finish(saver);
    await threads.expectSameCheckpoints(threads.newSaver());
  });

  test.each(seeds(1, 6, 30))("a turn continues after kill -9, seed %d", async (seed) => {
    const graph = crashSafe(new TwinThreads(world(), seed).graph);
    const threads = new TwinThreads(world(), seed, graph);
    const saver = threads.newSaver();
    const sync = { kind: "invoke", durability: "sync", fails: false } as const;
    await threads.wholeTurn(saver, sync);

    const killed = victims[Math.floor(seed / 3) % victims.length] ?? [];
    const applicationPid = await world().application.pid();
    const pids = killed.map((victim) => (victim === "server" ? world().server().pid : applicationPid));
    const turn = { ...sync, say: threads.newMessages() };
    await threads.ask(threads.reference, turn);
    const [answer] = await Promise.all([
      threads.attempt(saver, { ...turn, kill: { pids, afterCalls: threads.random.integer(1, 16) } }),
      killed.includes("server") ? world().restartServer() : undefined,
    ]);
    if (killed.includes("application"))
      expect(answer).toEqual({ error: "The application ended with SIGKILL" });
    if ("error" in answer) await threads.ask(saver, sync);
    await threads.finish(saver, sync);

    await threads.say(saver);
    await threads.expectSameHistory(threads.newSaver());
    await threads.expectSameCheckpoints(threads.newSaver());
    await threads.expectSharing();
  });
});
