import { afterAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import * as sdk from "@openai/agents";
import { assistantMessage } from "@openai/agents/testing";
import { LedgerSession, withAtomicCompaction } from "../../../src/adapters/openai-agents/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { linkPackages } from "../../support/linked-packages.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { answer, compacting, summary } from "./compacting.ts";
import { beforeMarker, messages, newSession, type Session } from "./sessions.ts";

setDefaultTimeout(60_000);
sdk.setTracingDisabled(true);
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

/** Two objects of one session, which has the item "old". */
async function twoWriters(): Promise<[own: Session, other: Session]> {
  const own = newSession(ledger);
  const other = newSession(ledger, await own.getSessionId());
  await other.addItems(messages("old"));
  return [own, other];
}

test("withAtomicCompaction refuses a session whose compactions would not be one step", () => {
  const session = compacting(newSession(ledger));
  expect(withAtomicCompaction(session)).toBe(session);
  const renamed = { underlyingSession: newSession(ledger) };
  for (const other of [renamed, compacting(new sdk.MemorySession())])
    expect(() => withAtomicCompaction(other)).toThrow("is a LedgerSession");
});

const hello = assistantMessage("Hello", { id: "hello" });

type Compact = (session: sdk.Session, meanwhile?: () => unknown) => Promise<unknown>;

/** Each with the items that it leaves. */
const compactions: [string, Compact, object[]][] = [
  [
    "an automatic compaction",
    (session, meanwhile) => answer(compacting(session, meanwhile), "Hi"),
    [summary],
  ],
  [
    "a manual compaction",
    (session, meanwhile) => compacting(session, meanwhile).runCompaction({ force: true }),
    [summary],
  ],
  [
    "a summary in an answer",
    (session, meanwhile) => answer(session, "Hi", [summary, hello], meanwhile),
    [summary, hello],
  ],
  [
    "a summary in an answer, within a compaction session",
    (session, meanwhile) =>
      answer(compacting(session, undefined, [], false), "Hi", [summary, hello], meanwhile),
    [summary, hello],
  ],
];

describe.each(compactions)("%s", (_, compact, left) => {
  test("keeps what another writer adds meanwhile", async () => {
    const [own, other] = await twoWriters();
    await compact(own, () => other.addItems(messages("meanwhile")));
    expect(await other.getItems()).toMatchObject([...left, ...messages("meanwhile")]);
  });

  test("keeps the order and the user of what is added around another writer's pop", async () => {
    const [own] = await twoWriters();
    const other = new LedgerSession({ client: ledger, sessionId: await own.getSessionId(), userId: "other" });
    await compact(own, async () => {
      await other.addItems(messages("kept", "popped"));
      await other.popItem();
      await other.addItems(messages("last"));
    });
    expect(await other.getItems()).toMatchObject([...left, ...messages("kept", "last")]);
    const entries = await ledger.last(await own.getContextId());
    expect(entries.findLast((entry) => entry.text().includes("kept"))?.metadata["user"]).toBe("other");
  });

  test("leaves the old history until its last write, also if that fails", async () => {
    const [, other] = await twoWriters();
    const seen: unknown[] = [];
    const failing = beforeMarker(ledger, async () => {
      seen.push(...(await other.getItems()));
      throw new Error("killed");
    });
    await expect(compact(newSession(failing, await other.getSessionId()))).rejects.toThrow("killed");
    expect(seen[0]).toEqual(messages("old")[0]);
    expect(seen).toEqual(await other.getItems());
  });

  test.each(["clearSession", "erase"] as const)("does not undo %s", async (remove) => {
    const [own, other] = await twoWriters();
    await compact(own, () => other[remove]()).catch((error: unknown) =>
      expect(String(error)).toContain("were removed"),
    );
    expect(await other.getItems()).toEqual([]);
    await other.addItems(messages("new"));
    await compact(own);
    expect(await other.getItems()).toMatchObject(left);
  });
});

test("a compaction keeps what the application reads and adds through the same object meanwhile", async () => {
  const [own] = await twoWriters();
  await answer(
    compacting(own, async () => [await own.addItems(messages("meanwhile")), await own.getItems()]),
    "Hi",
  );
  expect(await own.getItems()).toEqual([summary, ...messages("meanwhile")]);
});

test("a manual compaction keeps what the SDK's cache lacks", async () => {
  const [own, other] = await twoWriters();
  const wrapper = compacting(own, undefined, [summary], false);
  await answer(wrapper, "Hi");
  await other.addItems(messages("unseen"));
  await wrapper.getItems();
  await wrapper.addItems(messages("own"));
  await wrapper.runCompaction({ force: true });
  expect(await other.getItems()).toEqual([summary, ...messages("unseen")]);
});

test("the SDK's cache is renewed after a summary was dropped", async () => {
  const [own, other] = await twoWriters();
  let meanwhile: (() => unknown) | undefined = () => other.popItem();
  const wrapper = compacting(own, () => meanwhile?.());
  await wrapper.runCompaction({ force: true });
  meanwhile = undefined;
  await other.addItems(messages("new"));
  await expect(wrapper.runCompaction({ force: true })).rejects.toThrow("try again");
  expect(await other.getItems()).toEqual(messages("new"));
  await wrapper.runCompaction({ force: true });
  expect(await other.getItems()).toEqual([summary]);
});

describe("within a session that awaits something before it passes items on", () => {
  type Add = (inner: Session, items: sdk.AgentInputItem[]) => Promise<unknown>;

  const around = (inner: Session, add: Add): sdk.Session => ({
    getSessionId: () => inner.getSessionId(),
    popItem: () => inner.popItem(),
    clearSession: () => inner.clearSession(),
    async getItems(limit) {
      await Bun.sleep(0);
      return await inner.getItems(limit);
    },
    async addItems(items) {
      await Bun.sleep(0);
      await add(inner, items);
    },
  });

  test("the summary replaces the history, also if its type is hidden", async () => {
    const [own, other] = await twoWriters();
    const sealing = around(own, (inner) => inner.addItems(messages("sealed")));
    await compacting(sealing, () => other.addItems(messages("meanwhile"))).runCompaction({ force: true });
    expect(await other.getItems()).toEqual(messages("sealed", "meanwhile"));
  });

  test("a summary that comes item by item stays whole", async () => {
    const [own, other] = await twoWriters();
    const single = around(own, async (inner, items) => {
      for (const item of items) await inner.addItems([item]);
    });
    const output = [summary, { ...summary, id: "cmp_2" }];
    await compacting(single, undefined, output).runCompaction({ force: true });
    expect(await other.getItems()).toEqual(output);
  });

  test("a failure leaves the history as it was", async () => {
    const [own, other] = await twoWriters();
    const failing = around(own, async (inner, items) => {
      if (items[0]?.type === "compaction") throw new Error("no key");
      await inner.addItems(items);
    });
    await expect(compacting(failing).runCompaction({ force: true })).rejects.toThrow("no key");
    expect(await other.getItems()).toEqual(messages("old"));
  });
});

test("the application's own clear is stored when it returns", async () => {
  const [own, other] = await twoWriters();
  const wrapper = compacting(own);
  await wrapper.getItems();
  await wrapper.clearSession();
  expect(await other.getItems()).toEqual([]);
});

test.each([
  [
    ["fern", "moss", "ivy"],
    ["fern", "moss", "ivy"],
  ],
  [
    ["yes", "yes", "no", "yes"],
    ["yes", "yes", "no", "yes"],
  ],
  [["fern", "moss", "ivy"], ["ivy"]],
])("a compaction of %j that keeps %j changes no step and no time", async (questions, kept) => {
  const session = newSession(ledger);
  for (const [at, question] of questions.entries())
    await answer(session, question, [assistantMessage("Noted", { id: `answer ${at}` })]);
  const steps = async (): Promise<unknown[]> => {
    const conversation = await ledger.conversation(await session.getContextId());
    const said = conversation.messages.filter(({ role }) => role === "user" || role === "assistant");
    return [conversation.turns, ...said.map(({ parts, time }) => [parts, time])];
  };
  const before = await steps();
  for (const round of [1, 2]) {
    const copies = kept.map((text, at) => ({
      id: `msg_${round}_${at}`,
      type: "message",
      role: "user",
      content: [{ type: "input_text", text }],
    }));
    await compacting(session, undefined, [...copies, summary]).runCompaction({ force: true });
    expect(await steps()).toEqual(before);
  }
});

test.skipIf(Bun.which("node") === null).each([false, true])(
  "kill -9 of a compaction leaves the history; minified: %p (needs node)",
  async (isMinified) => {
    using folder = temporaryDirectory();
    await linkPackages(folder.path);
    const [own] = await twoWriters();
    await Bun.write(
      `${folder.path}/compact.mjs`,
      `import { OpenAIResponsesCompactionSession } from "@openai/agents";
      import { createLedgerClient } from "converge-ledger";
      import { LedgerSession } from "converge-ledger/openai-agents";
      const ledger = createLedgerClient({ url: process.argv[2] });
      const dying = (write) => async (...args) => (await write(...args), process.kill(process.pid, "SIGKILL"));
      const client = { ...ledger, append: dying(ledger.append), putBatch: dying(ledger.putBatch) };
      await new OpenAIResponsesCompactionSession({
        client: { responses: { compact: async () => ({ output: [${JSON.stringify(summary)}] }) } },
        underlyingSession: new LedgerSession({ client, sessionId: process.argv[3] }),
      }).runCompaction({ force: true });`,
    );
    const entrypoints = [`${folder.path}/compact.mjs`];
    if (isMinified)
      await Bun.build({
        entrypoints,
        outdir: folder.path,
        naming: "small.mjs",
        target: "node",
        minify: true,
      });
    const program = isMinified ? "small.mjs" : "compact.mjs";
    await using killed = Bun.spawn(["node", program, server.url, await own.getSessionId()], {
      cwd: folder.path,
    });
    await killed.exited;
    expect([killed.signalCode, await own.getItems()]).toEqual(["SIGKILL", messages("old")]);
  },
);
