/** Hits by conversation, with the catalog and without it. */

import { describe, expect, test } from "bun:test";
import { clientMetadata } from "../../src/core/entry.ts";
import { limits } from "../../src/core/limits.ts";
import { refused } from "../../src/core/reasons.ts";
import type { Candidate, EntryIndex } from "../../src/indexes/search/index-port.ts";
import type { Hit, SearchRequest, SearchResult } from "../../src/answers/search/search-port.ts";
import { SearchRun } from "../../src/answers/search/search-run.ts";
import { type FieldFilter, isInPart } from "../../src/indexes/search/selection.ts";
import { catalogWorld } from "../catalog/catalog-world.ts";
import {
  conversationIn,
  storedSpans,
  traceContext,
  type WrittenSpan,
} from "../conversations/written-traces.ts";
import { loadRecording } from "../recordings/recordings.ts";
import type { Sample } from "../recordings/samples.ts";
import { appendBatch } from "../support/ledger-world.ts";
import { selectionOf } from "./documents/entries.ts";
import { damage } from "./scan/scanning.ts";

interface Question extends Partial<SearchRequest> {
  readonly filters?: readonly FieldFilter[];
  /** Of steps. */
  readonly sinceNs?: bigint;
  /** The prefix that the caller may read. */
  readonly readable?: string;
}

/** A ledger whose index names every entry of a scope, the last one first: so copies come before their originals. */
class SearchedLedger {
  readonly world = catalogWorld();
  readonly candidates: Candidate[] = [];
  damaged = "";
  readonly #hasCatalog: boolean;
  readonly #index: EntryIndex = {
    statistics: async () => ({ entries: 1, length: 1, frequencies: [] }),
    histogram: () => Promise.reject(new Error("a search counts nothing")),
    locate: () => Promise.reject(new Error("a search is no scan")),
    find: async ({ contexts, limit, ranking }) => {
      const before = ranking.kind === "newest" ? ranking.before : undefined;
      const inScope = this.candidates
        .slice(0, before?.timeMs)
        .filter(({ contextId }) => contexts.some((part) => isInPart(part, contextId)));
      return { candidates: inScope.reverse().slice(0, limit), gaps: [] };
    },
  };

  constructor(hasCatalog: boolean) {
    this.#hasCatalog = hasCatalog;
  }

  async store(sample: Sample): Promise<this> {
    for (const [contextId, entries] of sample) {
      const batch = entries.map(({ key, payload, metadata }) => ({
        key,
        payload,
        metadata: clientMetadata(Object.entries(metadata)),
      }));
      await appendBatch(this.world.ledger, contextId, batch);
      this.addCandidates(contextId, entries.length);
    }
    const call = this.world.call();
    if (this.#hasCatalog) await call.catalog.view(call, { prefix: "", by: "member", waitMs: 60_000 });
    return this;
  }

  addCandidates(contextId: string, count: number): void {
    for (let sequence = 1; sequence <= count; sequence += 1)
      this.candidates.push({ contextId, sequence, timeMs: this.candidates.length, score: 1 });
  }

  page(
    text: string,
    { filters = [], readable = "", sinceNs, ...more }: Question = {},
  ): Promise<SearchResult> {
    const call = this.world.call(`${readable}*`);
    const ledger: Pick<typeof call.ledger, "get" | "list"> = {
      list: (range) => call.ledger.list(range),
      get: (request) =>
        request.contextId === this.damaged
          ? Promise.reject(refused("ENTRY_DAMAGED", "damaged"))
          : call.ledger.get(request),
    };
    const parts = {
      index: this.#index,
      clock: { yield: async (): Promise<void> => {}, monotonicMs: (): number => 0 },
      ledger,
      catalog: this.#hasCatalog ? call.catalog : undefined,
      contexts: [{ id: readable, isPrefix: true }],
    };
    const defaults = { limit: 10, around: 0, newest: false, near: false, pageToken: "", hold() {} };
    return new SearchRun(
      parts,
      {
        ...defaults,
        selection: selectionOf({
          text,
          filters,
          sinceNs,
          timeField: sinceNs === undefined ? "" : "step.time",
        }),
        ...more,
      },
      call.signal,
    ).answer();
  }

  /** Returns the hits of all pages of a complete search. */
  async hits(text: string, question: Question = {}): Promise<Hit[]> {
    const { hits, gaps, nextPageToken: pageToken } = await this.page(text, question);
    expect(gaps).toEqual([]);
    return [...hits, ...(pageToken === "" ? [] : await this.hits(text, { ...question, pageToken }))];
  }

  async names(text: string, question: Question = {}): Promise<string[]> {
    return (await this.hits(text, question)).map(({ conversation = "none" }) => conversation).toSorted();
  }
}

/** Only the root names the conversation and its user. */
function turn(trace: number, id: number, chat: string, model = "small"): WrittenSpan[] {
  const said = (role: string, content: string): string =>
    JSON.stringify([{ role, parts: [{ type: "text", content }] }]);
  const call = {
    "gen_ai.operation.name": "chat",
    "gen_ai.request.model": model,
    "gen_ai.input.messages": said("user", `Where is parcel ${trace}?`),
    "gen_ai.output.messages": said("assistant", "On its way."),
  };
  return [
    { trace, id: id + 1, parent: id, service: "shop", attributes: call },
    { trace, id, service: "shop", attributes: { "session.id": chat, "user.id": `user-${chat}` } },
  ];
}

const [a, b] = ["otel/shop/a", "otel/shop/b"];
/** The second trace is shared. */
const chats = await storedSpans([...turn(1, 10, "a", "rare"), ...turn(2, 20, "a"), ...turn(2, 30, "b")]);

describe.each([
  ["with the catalog", true],
  ["without it", false],
])("%s", (_, hasCatalog) => {
  const ledgerWith = (sample: Sample): Promise<SearchedLedger> =>
    new SearchedLedger(hasCatalog).store(sample);

  test("each span of a shared trace belongs to its own conversation", async () => {
    const ledger = await ledgerWith(chats);
    expect(await ledger.names("parcel")).toEqual([a, a, b]);
    for (const conversation of [a, "a", traceContext(1)])
      expect(await ledger.names("parcel", { conversation })).toEqual([a, a]);
    expect(await ledger.names("parcel", { user: "user-b" })).toEqual([b]);
    expect(await ledger.names("parcel", { user: "user-b", conversation: a })).toEqual([]);
    const [hit] = await ledger.hits("parcel", { conversation: b, around: 5 });
    expect([hit?.before.length, hit?.after.length]).toEqual([0, 1]);
    await expect(ledger.page("parcel", { conversation: "c" })).rejects.toThrow("no conversation");
  });

  test("a conversation is on one page of a grouped search, with and without words", async () => {
    const ledger = await ledgerWith(chats);
    for (const text of ["parcel", ""]) {
      const hits = await ledger.hits(text, { groupBy: "conversation", limit: 1 });
      expect(hits.filter(({ contextId }) => contextId === "otel/shop").length).toBeLessThan(2);
      const groups = hits.flatMap(({ conversation, user, title }) =>
        conversation === undefined ? [] : `${conversation} ${user} ${title}`,
      );
      expect(groups.toSorted()).toEqual([`${a} user-a Where is parcel 1?`, `${b} user-b Where is parcel 2?`]);
    }
  });

  test("no hit names a conversation that the caller may not read", async () => {
    const ledger = await ledgerWith(chats);
    const readable = "otel/traces/";
    expect(new Set(await ledger.names("parcel", { readable }))).toEqual(
      new Set([traceContext(1), traceContext(2)]),
    );
    await expect(ledger.page("parcel", { readable, conversation: a })).rejects.toThrow("scope");
  });

  test("a damaged conversation does not fail the search", async () => {
    const ledger = await ledgerWith(chats);
    ledger.damaged = a;
    const { hits } = await ledger.page("parcel", { groupBy: "conversation" });
    expect(hits.map(({ conversation }) => conversation)).toEqual([b, a]);
  });

  test("a search by steps tells the gap of a conversation only if it has a matching entry", async () => {
    const ledger = await ledgerWith(chats);
    const contents = ["lighthouse", "unreadable"];
    const payloads = contents.map((content) => JSON.stringify({ role: "user", content, user_id: "user-b" }));
    await appendBatch(
      ledger.world.ledger,
      "torn",
      payloads.map((payload) => ({ payload })),
    );
    damage(ledger.world, "unreadable");
    ledger.addCandidates("torn", 1);
    const filters = [{ field: "step.user", values: ["user-b"] }];
    expect((await ledger.page("parcel", { filters })).gaps).toEqual([]);
    expect((await ledger.page("lighthouse", { filters })).gaps).toEqual([expect.stringContaining('"torn"')]);
  });

  test("better candidates of other contexts do not use up a limited search", async () => {
    const ledger = await ledgerWith(chats);
    ledger.addCandidates("noise", limits.searchCandidatesMax);
    expect(await ledger.names("parcel", { conversation: b })).toEqual([b]);
    expect(await ledger.names("parcel", { user: "user-b" })).toEqual([b]);
    if (!hasCatalog) return;
    expect(await ledger.names("parcel", { filters: [{ field: "step.user", values: ["user-b"] }] })).toEqual([
      b,
    ]);
    expect(await ledger.names("parcel", { filters: [{ field: "step.model", values: ["rare"] }] })).toEqual([
      a,
    ]);
  });

  test("a subagent's hit names its session", async () => {
    const { head, contexts } = loadRecording({ scenario: "harbour", name: "codex" });
    const hits = await (
      await ledgerWith(contexts)
    ).hits("", { conversation: head.context, limit: 100, groupBy: "conversation" });
    expect(hits.map(({ conversation, contextId }) => [conversation, contextId === head.context])).toEqual([
      [head.context, false],
    ]);
  });

  test("the halves of a chat share their hits and the stored one's id", async () => {
    const { head, contexts } = loadRecording({ scenario: "twins", name: "openai-agents" });
    const ledger = await ledgerWith(contexts);
    expect(await ledger.names('"money back"', { limit: 1 })).toEqual([head.context]);
    expect(await ledger.names('"yes"', { conversation: "otel/shop/chat-7" })).toEqual([
      head.context,
      head.context,
    ]);
    expect(await ledger.names('"money back"', { readable: "otel/" })).toEqual(["otel/shop/chat-7"]);
  });
});

test("a long conversation does not use up a grouped search without words", async () => {
  const ledger = await new SearchedLedger(true).store(chats);
  for (let sequence = limits.searchCandidatesMax + 100; sequence > 0; sequence -= 1)
    ledger.candidates.push({ contextId: a, sequence, timeMs: ledger.candidates.length, score: 1 });
  expect(await ledger.names("", { groupBy: "conversation" })).toContain(b);
});

test.each([
  ["orders", "langgraph+openinference-langchain+openinference"],
  ["orders", "pydantic-ai"],
  ["twins", "langchain+openinference"],
])(
  "in %s.%s a question is found when it was said, not when a later call repeats it",
  async (scenario, name) => {
    const { head, contexts } = loadRecording({ scenario, name });
    const { messages } = await conversationIn(contexts, head.context);
    const ledger = new SearchedLedger(false);
    // A period leaves out the entries that were appended long before it.
    ledger.world.clock.wallNs = messages.at(-1)?.timeNs ?? 0n;
    await ledger.store(contexts);
    const [first, second] = messages.filter(({ role }) => role === "user");
    const phrase = `"${first?.parts.flatMap((part) => (part.kind === "text" ? part.text : [])).join(" ")}"`;
    expect(await ledger.names(phrase, { sinceNs: 1n })).toEqual([head.context]);
    expect(await ledger.names(phrase, { sinceNs: second?.timeNs ?? 0n })).toEqual([]);
  },
);

test.each([
  ["orders", "langgraph+openinference-langchain+openinference"],
  ["orders", "pydantic-ai"],
  ["orders", "openai+genai-logs+retry"],
  ["refunds", "haystack+openinference"],
  ["refunds", "strands"],
])("in %s.%s a question is one hit each time it was said, in that trace", async (scenario, name) => {
  const { head, contexts } = loadRecording({ scenario, name });
  const ledger = await new SearchedLedger(false).store(contexts);
  const { messages } = await conversationIn(contexts, head.context);
  for (const word of ["Where", "Yes"]) {
    const said = messages.filter(
      ({ role, parts: [part] }) => role === "user" && part?.kind === "text" && part.text.startsWith(word),
    );
    const hits = await ledger.hits(`"${word}"`);
    expect(hits.map(({ contextId }) => contextId).toSorted()).toEqual(
      said.map(({ contextId }) => contextId).toSorted(),
    );
  }
});
