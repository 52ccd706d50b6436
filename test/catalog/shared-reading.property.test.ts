/** After random turns, late spans, erasures and broken-off calls, each caller gets from kept readers what a fresh reading gives it. */

import { afterAll, afterEach, expect, test } from "bun:test";
import * as fc from "fast-check";
import { erasureKey } from "../../src/core/erasure.ts";
import { ampleMemoryBytes, divideMemory, shares } from "../../src/core/memory-shares.ts";
import { refused } from "../../src/core/reasons.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { contextsOfChat, conversationIdOf, historyForms } from "../conversations/long-chat.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { entriesOf, ledgerWorld } from "../support/ledger-world.ts";
import { casesOfTier } from "../support/release-tier.ts";
import { sized, sizedLimitMs } from "../support/sized.ts";
import { type CatalogCall, catalogWorld } from "./catalog-world.ts";
import { appendEntries, freshRows, rowsIn, viewOf } from "./fresh-reading.ts";
import { halvesOf, plain, shown, transcriptOf } from "./shown-chats.ts";
import { linksDerivation } from "../../src/answers/causes/linked-conversation.ts";
import { runTask } from "../../src/readers/threads/reading-task.ts";
import type { ReadingThreads } from "../../src/readers/threads/reading-threads.ts";
import { createReadingThreads } from "../../src/server/conversation-threads.ts";

interface Chat {
  readonly id: string;
  readonly contexts: ReadonlyMap<string, readonly Entry[]>;
}

const recorded = (scenario: string, name: string): [string, Chat] => {
  const { head, contexts } = loadRecording({ scenario, name });
  return [`${scenario}/${name}`, { id: head.context, contexts }];
};
const chats = [
  recorded("orders", "openai+genai"),
  recorded("orders", "ai-sdk+current"),
  recorded("chat", "claude"),
  recorded("chat", "langgraph"),
  recorded("twins", "openai-agents"),
  ...historyForms.map((form): [string, Chat] => {
    const chat = { name: "long", form, turns: 6, sentences: 80 };
    return [form, { id: conversationIdOf(chat), contexts: contextsOfChat(chat) }];
  }),
];

const kind = fc.oneof(
  { weight: 6, arbitrary: fc.constant("append") },
  { weight: 6, arbitrary: fc.constantFrom("show", "show-as-tenant", "list", "break-off") },
  fc.constantFrom("erase", "erase-one"),
);
const action = fc.record({ kind, context: fc.nat(20), count: fc.nat(12) });
type Action = typeof action extends fc.Arbitrary<infer Value> ? Value : never;

afterEach(() => divideMemory(ampleMemoryBytes));

const twoThreads = createReadingThreads(2, console);
afterAll(() => twoThreads?.stop());

async function play(
  { id, contexts }: Chat,
  hearsErasures: boolean,
  rounds: Action[][],
  threads: ReadingThreads | undefined,
): Promise<void> {
  const inner = ledgerWorld();
  const { ledger } = inner;
  threads?.forget(undefined);
  const world = catalogWorld(inner, undefined, { threads });
  const show = threads ? transcriptOf : shown;
  if (!hearsErasures) world.catalog.refresher.readers.forget = () => {};
  const unsent = [...contexts].map(([contextId, entries]) => ({ contextId, entries: [...entries] }));
  const tenantWithout = (context: number): CatalogCall =>
    world.call(
      "feedback/*",
      ...unsent.filter((_, at) => at !== context % unsent.length).map(({ contextId }) => contextId),
    );
  const erase = async (contextId: string, nth: number | undefined): Promise<void> => {
    const entries = (await entriesOf(ledger, contextId)).filter(
      ({ key }) => key !== "" && key !== erasureKey,
    );
    const entry = entries[(nth ?? 0) % entries.length];
    if (entry === undefined) return;
    const from = nth === undefined ? undefined : BigInt(entry.sequence);
    const input = { contextId, from, to: from, by: "", reason: "", idempotencyKey: "" };
    await ledger.erasures.erase(input, new AbortController().signal);
  };
  const breakOff = async (pauses: number): Promise<void> => {
    let left = pauses;
    const pause = (): Promise<void> | undefined =>
      (left -= 1) < 0 ? Promise.reject(refused("OVERLOADED", "not now")) : undefined;
    await runTask(linksDerivation, { ...world.call(), pause }, id, id).catch((error: unknown) =>
      expect(error).toHaveProperty("code", "UNAVAILABLE"),
    );
  };
  const run = async ({ kind, context, count }: Action): Promise<unknown> => {
    const { contextId, entries } = unsent[context % unsent.length] ?? expect.unreachable();
    if (kind === "append") return await appendEntries(ledger, contextId, entries.splice(0, count + 1));
    if (kind === "show") return await show(world.call(), id);
    if (kind === "show-as-tenant") return await show(tenantWithout(context), id);
    if (kind === "list") return await viewOf(world.call());
    if (kind === "break-off") return await breakOff(context * count);
    return await erase(contextId, kind === "erase" ? undefined : count);
  };
  for (const { contextId, entries } of unsent)
    await appendEntries(ledger, contextId, entries.splice(0, Math.ceil(entries.length / 2)));
  for (const [at, actions] of rounds.entries()) {
    const earlier = await halvesOf(world.call(), id).catch(() => []);
    const earlierCopy = plain(earlier);
    await Promise.all(actions.map(run));
    for (const call of [tenantWithout(at), world.call()])
      expect(await show(call, id)).toEqual(await show({ ...call, readers: undefined }, id));
    expect(await rowsIn(await viewOf(world.call()))).toEqual(await freshRows(world.call()));
    // A slow client still has the result when the next borrower goes on.
    expect(plain(earlier)).toEqual(earlierCopy);
  }
}

/** In every run each chat is read in one way, and the ways take turns. */
const cases = chats.flatMap(([name, chat], nth) =>
  casesOfTier(
    [[name, chat, undefined] as const, [`${name} on threads`, chat, twoThreads] as const],
    (_, way) => way === nth % 2,
  ),
);

test.each(cases)(
  "a kept reading of %s equals a fresh one",
  async (_, chat, threads) => {
    const rounds = fc.array(fc.array(action, { minLength: 1, maxLength: 5 }), { minLength: 3, maxLength: 8 });
    const property = fc.property(fc.boolean(), fc.boolean(), rounds, async (hears, isScarce, all) => {
      Object.assign(shares, { smallReadBytes: isScarce ? 20_000 : 2 ** 23 });
      await play(chat, hears, all, threads);
    });
    await fc.assert(property, { numRuns: sized(2, 8) });
  },
  sizedLimitMs(120_000),
);
