/** `--retain-conversations` on a ledger in memory, whose clock the tests move. */

import { describe, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { ClockJumps } from "../../src/answers/retention/clock-jumps.ts";
import {
  ConversationRetention,
  type ConversationRetentionParts,
} from "../../src/answers/retention/conversation-retention.ts";
import { parseIdleRetention, parseRetention } from "../../src/core/retention.ts";
import type { EraseInput } from "../../src/record/erasure/erasures.ts";
import { ScanPool } from "../../src/answers/scan/scan-pool.ts";
import { Searcher } from "../../src/answers/search/searcher.ts";
import { catalogWorld } from "../catalog/catalog-world.ts";
import { send } from "../console/recorded-traces.ts";
import { never } from "../erasure/erasing.ts";
import { sampleOf, storeSample } from "../recordings/samples.ts";
import { LedgerClock } from "../support/ledger-clock.ts";
import { startListeners } from "../support/ledger-listeners.ts";
import { openPass } from "../support/open-pass.ts";
import { silentLog } from "../support/silent-log.ts";
import { entriesWith, sendChat, store, traceContext, turnOf } from "./erasing.ts";

const dayNs = 86_400_000_000_000n;
/** Long after the times in all recordings. */
const startNs = 2_000_000_000_000_000_000n;
const message = { role: "user", content: "One more thing." };
const unused = (): Promise<never> => Promise.reject(new Error("retention does not need this"));

interface RoundSetup extends Partial<ConversationRetentionParts> {
  readonly idleRules?: readonly string[];
  readonly beforeRecord?: (input: EraseInput) => unknown;
}

async function startWorld(hasCatalog = true) {
  const world = catalogWorld();
  const { ledger, clock } = world;
  const { erasures } = ledger;
  clock.wallNs = startNs;
  const listeners = await startListeners({ world });
  const url = `http://127.0.0.1:${listeners.httpPort}`;
  const client = createLedgerClient({ url });
  const index = { find: unused, statistics: unused, histogram: unused, locate: async () => undefined };
  const shared = { scans: new ScanPool(clock), catalog: hasCatalog ? world.catalog : undefined };
  const readers = {
    ...shared,
    searcher: new Searcher({ index, clock }),
    eraseEntries: unused,
    notes: { ...shared, ledger, erasures, clock },
  };

  /** Runs the first round of a new server, and returns its delays. */
  async function roundAfter(
    days: number,
    rules: readonly string[],
    setup: RoundSetup = {},
  ): Promise<string[]> {
    clock.wallNs += BigInt(days) * dayNs;
    const retention = new ConversationRetention({
      rules: {
        conversations: rules.flatMap((text) => parseRetention(text) ?? []),
        contexts: setup.idleRules?.flatMap((text) => parseIdleRetention(text) ?? []) ?? [],
      },
      readers,
      clock,
      pass: openPass(ledger),
      log: silentLog,
      leads: async () => true,
      finishPending: () => erasures.finishPending(),
      areListsTrusted: erasures.areListsTrusted,
      erasures: {
        erase: (input, signal) => erasures.erase(input, signal),
        async record(input) {
          await setup.beforeRecord?.(input);
          return await erasures.record(input);
        },
      },
      ...setup,
    });
    const delays: string[] = [];
    const onDelayed = (id: string, cause: string): void => void delays.push(`${id}: ${cause}`);
    await retention.round({ nowNs: clock.nowNs(), signal: never, onDelayed, giveWay: async () => {} });
    await erasures.finishPending();
    return delays;
  }

  /** Leaves out the lists of a service's traces. */
  async function contexts(): Promise<string[]> {
    const ids = await Array.fromAsync(client.list(), ({ contextId }) => contextId);
    return ids.filter((id) => !/^(?:otel|traced\/[^/]+|converge-ledger)\/[^/]+$/.test(id));
  }

  return { ...listeners, url, client, roundAfter, contexts };
}

describe.each([true, false])("with the catalog: %p", (hasCatalog) => {
  test("feedback and titles go with their conversation, and do not keep it", async () => {
    await using world = await startWorld(hasCatalog);
    const { client, roundAfter, contexts } = world;
    await client.append("chats/rated", "message", message);
    await roundAfter(29, ["chats/*=30d"]);
    await client.addFeedback("chats/rated", { thumb: "down" });
    await client.setTitle("chats/rated", "Rated");
    expect(await roundAfter(2, ["chats/*=30d"])).toEqual([]);
    expect(await contexts()).toEqual([]);
  });

  test("history with old dates is kept for the age, and a message in any member keeps all of it", async () => {
    await using world = await startWorld(hasCatalog);
    const { url, client, roundAfter, contexts } = world;
    const rules = ["otel/shop/*=30d", "claude/*=30d"];
    await sendChat(url, "gone", "quokkaword");
    await sendChat(url, "used", "wombatword");
    await store(client, "claude-python", "claude/p/used", "wombatword");
    await client.append("claude/notes", "note", "no conversation");
    await roundAfter(20, rules);
    expect(await entriesWith(client, "quokkaword")).toBeGreaterThan(0);

    await send(url, [{ traceId: traceContext("used 1").slice(-32), body: "late" }]);
    await store(client, "claude-python-subagent", "claude/p/used/subagents%2Fagent-1", "wombatword");
    const used = await entriesWith(client, "wombatword");
    expect(await roundAfter(20, rules)).toEqual([]);
    expect([await entriesWith(client, "quokkaword"), await entriesWith(client, "wombatword")]).toEqual([
      0,
      used,
    ]);
    const [first] = await Array.fromAsync(client.get(traceContext("gone 1")));
    expect(first?.erased).toMatchObject({ by: "retention", reason: "conversation idle for 30d" });

    expect(await roundAfter(11, rules)).toEqual([]);
    expect(await contexts()).toEqual(["claude/notes"]);
  });

  test("a neighbour's erasure record keeps no conversation, and the last one takes the shared trace", async () => {
    await using world = await startWorld(hasCatalog);
    const { url, client, roundAfter, contexts } = world;
    const rules = ["otel/shop/*=30d", "otel/shop/late*=40d"];
    for (const conversation of ["early", "late1", "late2"])
      await send(url, turnOf({ trace: "batch", conversation, word: `${conversation}word` }));
    const late = await entriesWith(client, "late1word");
    await roundAfter(31, rules);
    expect([await entriesWith(client, "earlyword"), await entriesWith(client, "late1word")]).toEqual([
      0,
      late,
    ]);
    await roundAfter(10, rules);
    expect(await contexts()).toEqual([]);
  });

  test.each(["*", "traced/*", "stored"])(
    "rounds that end after each record erase both halves: %s",
    async (side) => {
      await using world = await startWorld(hasCatalog);
      const [id, sample] = sampleOf({ scenario: "twins", name: "openai-agents" });
      await storeSample(world.url, sample);
      if (side === "*") await sendChat(world.url, "logged", "quokkaword");
      world.clock.wallNs += 31n * dayNs;
      for (let records = Infinity; records > 1;) {
        records = 0;
        const beforeRecord = (): void => {
          if ((records += 1) > 1) throw new Error("killed");
        };
        await world.roundAfter(0, [`${id}=30d`, ...(side === "stored" ? [] : [`${side}=30d`])], {
          beforeRecord,
        });
      }
      expect(await world.contexts()).toEqual([]);
      const notes = await Array.fromAsync(world.client.get("converge-ledger/halves"));
      expect(notes.filter(({ key }) => key.startsWith("name:"))).toHaveLength(0);
    },
  );
});

test("a message that comes just before the record saves the conversation", async () => {
  await using world = await startWorld();
  await world.client.append("chats/a", "message", message);
  const beforeRecord = (): Promise<unknown> => world.client.append("chats/a", "message", message);
  expect(await world.roundAfter(31, ["*=30d"], { beforeRecord })).toEqual([]);
  expect(await entriesWith(world.client, message.content)).toBe(2);
});

test("a turn that comes after the catalog's answer saves all traces", async () => {
  await using world = await startWorld();
  await sendChat(world.url, "a", "wombatword");
  const before = await entriesWith(world.client, "wombatword");
  const leads = (): Promise<boolean> =>
    send(world.url, turnOf({ trace: "new", conversation: "a", word: "new" })).then(() => true);
  await world.roundAfter(31, ["*=30d"], { leads });
  expect(await entriesWith(world.client, "wombatword")).toBe(before);
});

test("a server erases the chats whose names are in its share, in every folder", async () => {
  await using world = await startWorld();
  for (const id of ["chats/a/own", "chats/b/own", "chats/a/other"])
    await world.client.append(id, "message", message);
  const share = { isMine: (name: string) => name === "own" };
  expect(await world.roundAfter(31, ["chats/*=30d"], { share })).toEqual([]);
  expect(await world.contexts()).toEqual(["chats/a/other"]);
});

describe("a batch of chats", () => {
  const names = Array.from({ length: 12 }, (_, at) => `chat-${at}`);

  /** Returns a check of lists that runs `work` between the plans and the records. */
  function afterPlans(work: () => Promise<unknown>): () => Promise<boolean> {
    let checks = 0;
    return async () => {
      if ((checks += 1) === 2) await work();
      return true;
    };
  }

  test("is recorded in shared commits", async () => {
    await using world = await startWorld();
    for (const name of names) await sendChat(world.url, name, "wombatword");
    world.store.commits.length = 0;
    expect(await world.roundAfter(31, ["otel/shop/*=30d"])).toEqual([]);
    expect(await world.contexts()).toEqual([]);
    expect(world.store.commits.length).toBeLessThan(names.length);
  });

  test("spares the chat that gets a turn, and leaves no feedback behind that comes after the plans", async () => {
    await using world = await startWorld();
    const { url, client } = world;
    for (const name of names) await sendChat(url, name, name === "chat-3" ? "keptword" : "wombatword");
    const kept = await entriesWith(client, "keptword");
    const areListsTrusted = afterPlans(async () => {
      await send(url, turnOf({ trace: "new", conversation: "chat-3", word: "new" }));
      await client.addFeedback("otel/shop/chat-7", { note: "noteword" });
    });
    expect(await world.roundAfter(31, ["otel/shop/*=30d"], { areListsTrusted })).toEqual([]);
    expect((await world.contexts()).filter((id) => /^otel\/shop\/[^/]+$/.test(id))).toEqual([
      "otel/shop/chat-3",
      "otel/shop/chat-7",
    ]);
    await world.roundAfter(1, ["otel/shop/*=30d"]);
    const left = ["wombatword", "noteword", "keptword"].map((word) => entriesWith(client, word));
    expect(await Promise.all(left)).toEqual([0, 0, kept]);
  });

  test("spares the chat that gets a namesake after the plans", async () => {
    await using world = await startWorld();
    for (const name of names) await sendChat(world.url, name, "wombatword");
    const areListsTrusted = afterPlans(() => world.client.append("chats/chat-5", "message", message));
    await world.roundAfter(31, ["otel/shop/*=30d"], { areListsTrusted });
    expect((await world.contexts()).filter((id) => id.includes("chat-"))).toEqual([
      "chats/chat-5",
      "otel/shop/chat-5",
    ]);
  });

  test("takes a chat with a common name beside one that fails", async () => {
    await using world = await startWorld();
    const folders = Array.from({ length: 12 }, (_, at) => `tenant-${at}`);
    for (const id of ["chats/broken", ...["chats", ...folders].map((folder) => `${folder}/default`)])
      await world.client.append(id, "message", message);
    const pass = openPass(world.ledger);
    const describe = pass.ledger.describe.bind(pass.ledger);
    pass.ledger.describe = (id) =>
      id === "chats/broken" ? Promise.reject(new Error("damaged")) : describe(id);
    expect(await world.roundAfter(31, ["chats/*=30d"], { pass })).toEqual(["chats/broken: damaged"]);
    expect((await world.contexts()).filter((id) => id.startsWith("chats/"))).toEqual(["chats/broken"]);
  });

  test("takes a chat whose delegate shares a busy history with others", async () => {
    await using world = await startWorld();
    const { client } = world;
    await store(client, "pydantic-ai", "p/conversations/x", "wombatword");
    await client.append("p/runs/r1", "run", { run_id: "r1", conversation_id: "x" });
    const child = { run_id: "c1", parent_run_id: "r1", conversation_id: "researcher" };
    await client.append("p/parents/r1", "run", child);
    for (const run of [child, { ...child, run_id: "c2", parent_run_id: "other" }])
      await client.append("p/histories/researcher", "run", run);
    const areListsTrusted = afterPlans(() => client.append("p/histories/researcher", "note", "busy"));
    expect(await world.roundAfter(31, ["p/conversations/*=30d"], { areListsTrusted })).toEqual([]);
    expect(await entriesWith(client, "wombatword")).toBe(0);
  });

  test("takes both halves of a chat that is stored and traced, with their note", async () => {
    await using world = await startWorld();
    await storeSample(world.url, sampleOf({ scenario: "twins", name: "openai-agents" })[1]);
    await world.client.append("traced/plain/other", "message", message);
    expect(await world.roundAfter(31, ["traced/*=30d", "openai/*=30d"])).toEqual([]);
    expect((await world.contexts()).filter((id) => id !== "traced/plain/other")).toEqual([]);
    const notes = await Array.fromAsync(world.client.get("converge-ledger/halves"));
    expect(notes.filter(({ key }) => key.startsWith("name:"))).toEqual([]);
  });
});

test.each([
  [["otel/shop/a=forever"], [], true],
  [[], ["otel/shop/a=forever"], true],
  [[], ["otel/shop/*=90d"], true],
  [[], ["otel/traces/*=forever"], true],
  [["otel/shop/a*=90d"], ["otel/shop/a=1d"], true],
  [["*=forever"], [], true],
  [[], ["otel/*=forever"], true],
  [["*=365d"], [], false],
  [[], ["otel/*=365d"], false],
])("beside %j and --retain-idle %j, a chat is kept: %p", async (rules, idleRules, isKept) => {
  await using world = await startWorld();
  await sendChat(world.url, "a", "wombatword");
  await world.roundAfter(31, ["otel/shop/*=30d", ...rules], { idleRules });
  expect(await world.contexts()).toHaveLength(isKept ? 3 : 0);
});

test("the longer rule and the later message of two halves decide", async () => {
  await using world = await startWorld();
  const [id, sample] = sampleOf({ scenario: "twins", name: "openai-agents" });
  await storeSample(world.url, sample);
  const all = await world.contexts();
  const rules = [`${id}=60d`, "traced/*=30d"];
  await world.roundAfter(31, rules);
  await world.client.append(id, "note", "in use");
  await world.roundAfter(59, rules);
  expect(await world.contexts()).toEqual(all);
  await world.roundAfter(2, rules);
  expect(await world.contexts()).toEqual([]);
});

test("a trace that names no conversation expires by its own id, if it has messages", async () => {
  await using world = await startWorld();
  await send(world.url, turnOf({ trace: "lone", conversation: "", word: "quokkaword" }));
  await send(world.url, [
    { traceId: traceContext("ping").slice(-32), spanId: "1".repeat(16), name: "GET /" },
  ]);
  await world.roundAfter(31, ["otel/shop/*=30d"]);
  expect(await world.contexts()).toHaveLength(2);
  await world.roundAfter(0, ["otel/*=30d"]);
  expect(await world.contexts()).toEqual([traceContext("ping")]);
});

test("traces whose pointers are erased, and logs at the service, go with their own conversation", async () => {
  await using world = await startWorld();
  const resource = { attributes: { "service.name": "shop" } };
  for (const name of ["gone", "used"]) {
    await sendChat(world.url, name, `${name}word`);
    const pointer = { contextId: `otel/shop/${name}`, from: 1n, to: 1n };
    await world.ledger.erasures.erase({ ...pointer, by: "", reason: "", idempotencyKey: "" }, never);
    for (const attribute of ["session.id", "langfuse.session.id"])
      await send(world.url, [{ body: `${name}word`, attributes: { [attribute]: name }, resource }]);
  }
  world.clock.wallNs += 20n * dayNs;
  await send(world.url, [{ body: "late", attributes: { "session.id": "used" }, resource }]);
  const used = await entriesWith(world.client, "usedword");
  await world.roundAfter(11, ["otel/shop/*=30d"]);
  expect(await entriesWith(world.client, "goneword")).toBe(0);
  expect(await entriesWith(world.client, "usedword")).toBe(used);
});

test("a server that does not lead, or whose lists may lack contexts, erases nothing", async () => {
  await using world = await startWorld();
  await world.client.append("chats/a", "message", message);
  await world.roundAfter(31, ["*=30d"], { leads: async () => false });
  await expect(world.roundAfter(0, ["*=30d"], { areListsTrusted: async () => false })).rejects.toThrow(
    "damaged",
  );
  const pass = openPass(world.ledger);
  pass.ledger.list = async () => ({ contexts: [], more: false, unanswered: ["n-2"] });
  await expect(world.roundAfter(0, ["*=30d"], { pass })).rejects.toThrow("n-2");
  expect(await world.contexts()).toEqual(["chats/a"]);
});

test("nothing is erased while a node hangs, although lists do without it", async () => {
  await using world = await startWorld();
  await world.client.append("chats/a", "message", message);
  const pass = openPass(world.ledger);
  const list = pass.ledger.list.bind(pass.ledger);
  pass.ledger.list = async (range) => ({
    ...(await list(range)),
    unanswered: range.asksAllNodes === true ? ["n-2"] : [],
  });
  await expect(world.roundAfter(31, ["*=30d"], { pass })).rejects.toThrow("n-2");
  expect(await world.contexts()).toEqual(["chats/a"]);
});

test("a conversation that is dated in the future is kept and reported", async () => {
  await using world = await startWorld();
  await world.client.append("chats/a", "message", message);
  expect(await world.roundAfter(-100, ["*=30d"])).toEqual(["chats/a: entries are dated in the future"]);
});

test("a clock that jumps ahead is trusted after an hour, or once it is corrected", async () => {
  const clock = new LedgerClock();
  const jumps = new ClockJumps(clock);
  for (const recover of [() => (clock.wallNs -= dayNs), () => clock.advance(3_600_000)]) {
    clock.wallNs += dayNs;
    expect(() => jumps.trustedNowNs()).toThrow("jumped ahead");
    await recover();
    expect(jumps.trustedNowNs()).toBe(clock.wallNs);
  }
});
