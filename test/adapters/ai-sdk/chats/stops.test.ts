// An application that does nothing wrong gets no warning, whatever its users stop, regenerate or approve.
import { describe, expect, test } from "bun:test";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { type Ended, runExecutable, startServerProcess } from "../../../support/server-process.ts";
import { earlyEnds, repetitions } from "./further-chats.ts";
import { type Action, Hold } from "./model.ts";
import { storedChat } from "./stored-chat.ts";
import { integrationsOf, sendSpans, startTracing } from "./tracing.ts";
import { type ScriptedChat, twelveChats } from "./twelve-chats.ts";

type Play = ScriptedChat["play"];

function stopBeforeWords(...earlierCalls: Action[][]): Play {
  return async ({ assistant, open, stop }) => {
    const [page, hold] = [await open(), new Hold()];
    assistant.willReply(...earlierCalls, [hold, "Cloudy."]);
    const sent = page.sendMessage({ text: "What is the weather like?" });
    await hold.reached;
    await Promise.all([stop(), sent]);
    return page;
  };
}

const scripts = [
  twelveChats.stop,
  twelveChats.approve,
  twelveChats.regenerate,
  earlyEnds["only a stopped answer"],
  earlyEnds["a stop during a tool"],
  repetitions["a stopped answer, regenerated"],
  { play: stopBeforeWords() },
  { play: stopBeforeWords([{ tool: "weather", input: {} }]) },
].filter((script) => script !== undefined);

// Only the current integration reports the tokens of a call whose tool is stopped. A store has no call before the first word.
describe.each([
  { integration: undefined, isStoredThere: true, stoppedCalls: 4, stops: 6 },
  { integration: "current", isStoredThere: true, stoppedCalls: 5, stops: 5 },
  { integration: "current", isStoredThere: false, stoppedCalls: 5, stops: 5 },
  { integration: "legacy", isStoredThere: false, stoppedCalls: 6, stops: 6 },
] as const)("%j", ({ integration, isStoredThere, stoppedCalls, stops }) => {
  test("stops are counted, and raise no warning", async () => {
    await using server = await startServerProcess();
    await using elsewhere = isStoredThere ? undefined : await startServerProcess();
    const { url } = server;
    for (const [at, script] of scripts.entries()) {
      using tracing = startTracing();
      const integrations = integration === undefined ? [] : integrationsOf[integration]();
      const chat = storedChat(
        { url: elsewhere?.url ?? url, userId: "user-1" },
        { id: `chat-${at}`, integrations },
      );
      await script.play(chat);
      if (integration !== undefined) await sendSpans(url, await tracing.take());
      expect(chat.errors).toEqual([]);
    }

    const ledger = createLedgerClient({ url });
    const { conversations } = await ledger.conversations({});
    expect(conversations.map(({ problem }) => problem)).toEqual(scripts.map(() => ""));
    let shownStops = 0;
    for (const { id, spend } of conversations) {
      const shown = await ledger.conversation(id);
      expect([shown.problem, shown.spend]).toEqual(["", spend]);
      shownStops += shown.messages
        .flatMap(({ parts }) => parts)
        .filter(({ text }) => text === "The answer was stopped.").length;
    }
    expect(shownStops).toBe(isStoredThere ? 6 : stops);
    expect((await ledger.senders()).senders.flatMap(({ lacks }) => lacks)).toEqual([]);
    expect((await ledger.usage()).totals).toMatchObject({
      spend: { stoppedCalls, unpricedCalls: stoppedCalls },
      stopAllowance: { stops },
    });

    const usage = (...flags: string[]): Promise<Ended> => runExecutable(["usage", "--url", url, ...flags]);
    const report = await usage();
    expect(report.stdout).toContain(`; ${stoppedCalls} calls were stopped, and reported no tokens.`);
    expect(report.stdout).not.toMatch(/no price|\d\+/);
    if (integration === undefined) {
      expect(report.stdout).toMatch(/^\(stopped calls\)\s+4\s+0\s+–\s+–\s+stopped\s/m);
      expect(report.stdout).toMatch(/^[\d-]+\s+\(stopped calls\)\s+stopped\s/m);
    }
    expect(report.stderr).toBe("");
    const quiet = { code: 0, stdout: "", stderr: "" };
    expect(await usage("--check", "cost<1", "--check", "cost-per-turn<0.1", "--check", "tokens<1M")).toEqual(
      quiet,
    );
    const tight = await usage("--check", "cost<0.01");
    expect(tight.code).toBe(3);
    const early = stops > stoppedCalls ? ` and ${stops - stoppedCalls} stops before the first word` : "";
    expect(tight.stdout).toContain(`since ${stoppedCalls} stopped calls${early} may add up to $0.0`);
    expect(server.stderr()).not.toMatch(/"level":"(?:warn|error)/);
  }, 120_000);
});
