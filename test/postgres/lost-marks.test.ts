/** A server that runs through a failover must not take what it remembers of erasures for stored. */

import { describe, expect, test } from "bun:test";
import { ChatLog } from "../../src/adapters/ai-sdk/chats/chat-log.ts";
import { Fence } from "../../src/adapters/fence.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { lateContextId } from "../../src/core/own-contexts.ts";
import { send } from "../console/recorded-traces.ts";
import { storedSpanIds, traceContextOf, turnSpans } from "../conversations/customer-chats.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { lacksPostgres } from "../support/postgres-server.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { type Pair, startPair, untilReplicated } from "./standby-pair.ts";

async function loseInFailover(
  pair: Pair,
  survivor: ServerProcess,
  action: () => Promise<unknown>,
): Promise<void> {
  await untilReplicated(pair);
  await pair.standby.stop();
  await action();
  await pair.primary.stop();
  await pair.standby.start();
  await pair.standby.promote();
  await until("a generation begins", () => survivor.stderr().includes("a new signing generation"));
}

test.skipIf(lacksPostgres)(
  "an erased trace takes no span if its erasure has the sequence of a lost one (needs postgresql)",
  async () => {
    using folder = temporaryDirectory();
    await using pair = await startPair();
    await using survivor = await startServerProcess({
      flags: ["--store", pair.url, "--key-file", `${folder.path}/key`],
    });
    const client = createLedgerClient({ url: survivor.url });
    const [call, parent] = turnSpans({
      service: "vet",
      session: "visit",
      user: "owner",
      texts: ["When?", "At nine."],
    });
    await send(survivor.url, [parent]);
    await loseInFailover(pair, survivor, () => send(survivor.url, [call]));
    await client.erase(traceContextOf(call), "all");
    await send(survivor.url, [call]);
    expect(await storedSpanIds(client, [call, parent])).toEqual(new Set());
  },
);

describe.skipIf(lacksPostgres)("a late turn stays out at the next server (needs postgresql)", () => {
  test.each(["its first span", "the ledger's first erasure"])(
    "if %s is lost in a failover, and repeated",
    async (lost) => {
      using folder = temporaryDirectory();
      await using pair = await startPair();
      const flags = ["--store", pair.url, "--key-file", `${folder.path}/key`];
      await using survivor = await startServerProcess({ flags });
      const chat = { service: "vet", session: "visit", user: "owner" };
      await send(survivor.url, turnSpans({ ...chat, texts: ["My cat limps.", "Bring it."] }));
      const [call, parent] = turnSpans({ ...chat, texts: ["When?", "At nine."] });
      const erase = (): Promise<unknown> =>
        createLedgerClient({ url: survivor.url }).eraseConversation("otel/vet/visit");
      const sendParent = (): Promise<void> => send(survivor.url, [parent]);

      async function loseAndRepeat(action: () => Promise<unknown>): Promise<void> {
        await loseInFailover(pair, survivor, action);
        await until("the server takes it again", () => action().then(() => true));
      }

      if (lost === "its first span") await erase().then(() => loseAndRepeat(sendParent));
      else await loseAndRepeat(erase);
      await survivor.kill();
      await using next = await startServerProcess({ flags });
      await send(next.url, lost === "its first span" ? [call] : [call, parent]);
      expect(await storedSpanIds(createLedgerClient({ url: next.url }), [call])).toEqual(new Set());
    },
    240_000,
  );
});

test.skipIf(lacksPostgres)(
  "a server that saw an erasure repeats it after a failover, and spares new entries at its sequences (needs postgresql)",
  async () => {
    using folder = temporaryDirectory();
    await using pair = await startPair();
    const flags = ["--store", pair.url, "--key-file", `${folder.path}/key`];
    await using witness = await startServerProcess({ flags });
    await using eraser = await startServerProcess({ flags });
    const client = createLedgerClient({ url: eraser.url });
    const chat = { service: "vet", session: "visit", user: "owner" };
    const spans = turnSpans({ ...chat, texts: ["My cat limps.", "Bring it."] });
    const late = turnSpans({ ...chat, texts: ["When?", "At nine."] });
    await send(eraser.url, spans);
    for (const text of ["kept", "erased"]) await client.append("notes", "note", text);
    await untilReplicated(pair);
    await pair.standby.stop();
    await client.append("notes", "note", "lost");
    await client.erase("notes", { from: 2, to: 3 });
    expect(await client.eraseUser("owner", { allApplications: true })).toMatchObject({ complete: true });
    // Its own erasure ends after it has read the news of the others.
    const seen = createLedgerClient({ url: witness.url });
    await seen.append("scratch", "note", "any");
    await seen.erase("scratch", "all");
    await send(
      witness.url,
      turnSpans({ service: "shop", session: "other", user: "other", texts: ["Hi", "Hello"] }),
    );
    await eraser.kill();

    witness.signal("SIGSTOP");
    await pair.primary.stop();
    await pair.standby.start();
    await pair.standby.promote();
    await using next = await startServerProcess({ flags });
    const after = createLedgerClient({ url: next.url });
    await after.append("notes", "note", "new");
    witness.signal("SIGCONT");
    await until("the marks are back", async () => (await after.last(lateContextId)).length > 0);

    const notes = (await after.last("notes", { key: "note" })).map((entry) => entry.text());
    expect(notes).toEqual(["kept", "new"]);
    await send(next.url, late);
    expect(await storedSpanIds(after, [...spans, ...late])).toEqual(new Set());
    expect(await Array.fromAsync(after.list({ prefix: "otel/vet/" }))).toEqual([]);
    expect(witness.stderr()).toContain("erasures that the database had lost are repeated");
  },
  240_000,
);

test.skipIf(lacksPostgres)(
  "a run finds the erasure of its chat although the failover has lost entries that it saw (needs postgresql)",
  async () => {
    using folder = temporaryDirectory();
    await using pair = await startPair();
    const flags = ["--store", pair.url, "--key-file", `${folder.path}/key`];
    await using survivor = await startServerProcess({ flags });
    await using others = new AsyncDisposableStack();
    others.use(await startServerProcess({ flags }));
    const client = createLedgerClient({ url: survivor.url, onRetry() {} });
    const answer = new ChatLog(client, "answer");
    const say = (text: string): Promise<string> =>
      answer.append({ key: "chunks", metadata: {}, value: [text] });
    const runs = ["old", "new", "long"].map((contextId) => new Fence(client, contextId, 0n));
    const step = async (run: Fence, count = 1): Promise<boolean> => {
      const entries = Array.from({ length: count }, () => ({ key: "step", payload: "word" }));
      return await run.keeps(await client.putBatch(run.contextId, entries));
    };
    const contextIds = [answer, ...runs].map(({ contextId }) => contextId);
    await say("replicated");
    for (const run of runs) if (run.contextId !== "new") await step(run);
    await untilReplicated(pair);
    await pair.standby.stop();
    await say("lost");
    for (const run of runs) await step(run, run.contextId === "long" ? 3000 : 1);
    for (const contextId of contextIds) await client.erase(contextId, "all");
    await pair.primary.stop();
    // These wait for the database, and so come before the server can repeat the erasures.
    const late = Promise.all([say("late"), ...runs.map((run) => step(run))]);
    await pair.standby.start();
    await pair.standby.promote();

    expect(await late).toEqual(["deleted", false, false, false]);
    for (const contextId of contextIds) {
      const entries = await Array.fromAsync(client.get(contextId));
      expect(entries.filter(({ erased, key }) => !erased && key !== "converge-ledger/erasure")).toEqual([]);
    }
  },
  240_000,
);
