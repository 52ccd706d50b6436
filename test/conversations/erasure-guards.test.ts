/** Decisions of an erasure that need a fault, or a state that a server passes only for a moment. */

import { expect, test } from "bun:test";
import { covers, parseScopes } from "../../src/record/access/scopes.ts";
import { labelsOf } from "../../src/indexes/catalog/labels.ts";
import { Application } from "../../src/answers/erasure/subject/application.ts";
import { ChatUsers } from "../../src/answers/erasure/copies/chat-users.ts";
import type { Chat } from "../../src/answers/erasure/model/chat.ts";
import { reportHiddenRecords } from "../../src/answers/erasure/subject/hidden-records.ts";
import { mentionInKey, mentionInNamespace } from "../../src/answers/erasure/stores/item-owner.ts";
import { matchOf } from "../../src/answers/erasure/late/matching.ts";
import type { ErasedChat } from "../../src/answers/erasure/late/recent-markers.ts";
import type { Erasure, ErasurePort } from "../../src/answers/erasure/model/port.ts";
import type { ErasureRequest } from "../../src/answers/erasure/model/request.ts";
import { Stays } from "../../src/answers/erasure/copies/stays.ts";
import {
  reportUnlistedConversations,
  tracesWithoutPointers,
} from "../../src/answers/erasure/subject/traces-without-pointers.ts";
import { readTrace } from "../../src/readers/read-context.ts";
import { noNames } from "../../src/core/attribute-names.ts";
import { refused } from "../../src/core/reasons.ts";
import { portOf } from "./contexts-port.ts";
import { storedSpans, traceContext } from "./written-traces.ts";

const [traced, stored, trace] = ["otel/shop/chat", "chats/chat", traceContext(1)];
const outlines = portOf(
  await storedSpans([{ id: 1, attributes: { "gen_ai.conversation.id": "chat", "user.id": "7" } }]),
);

/** A port on one trace of the user 7. It has only the methods that these tests reach. */
function portWith(scopes: readonly string[], methods: Partial<ErasurePort> = {}): ErasurePort {
  const port: Partial<ErasurePort> = {
    signal: new AbortController().signal,
    gaps: new Set(),
    scopes: parseScopes(scopes),
    may: (scope) => covers(parseScopes(scopes), scope),
    mayReadWithin: () => true,
    attributeNames: () => Promise.resolve(noNames),
    read: (work) => work(outlines),
    contextsWith: () => Promise.resolve([trace]),
    chatsOf: ({ prefix }) => {
      const chats = trace.startsWith(prefix) ? [{ id: trace, twins: [] }] : [];
      return Promise.resolve({ chats, examined: 0, nextPageToken: "" });
    },
    ...methods,
  };
  return port as ErasurePort;
}

function erasureOf(port: ErasurePort, request: ErasureRequest): Erasure {
  return { port, request, notices: new Set() };
}

/** Takes a token that may not read traces, and the methods of the server's own reads. */
async function hiddenReportOf(
  request: ErasureRequest,
  methods: Partial<ErasurePort> = {},
): Promise<{ gaps: string[]; notices: string[] }> {
  const reads = portWith(["read:*"], methods);
  const erasure = erasureOf(
    portWith(["read:chats/*", "read:otel/shop/*"], { unrestricted: () => reads }),
    request,
  );
  const chat: Partial<Chat> = {
    id: request.conversationId ?? "",
    plans: [{ id: traced, source: "otel", parts: [] }],
  };
  await reportHiddenRecords(erasure, [chat as Chat]);
  return { gaps: [...erasure.port.gaps], notices: [...erasure.notices] };
}

test.each([stored, traced])("hidden traces of %s are a gap", async (conversationId) => {
  expect(await hiddenReportOf({ conversationId, keepDeniedHalves: true })).toEqual({
    gaps: [expect.stringContaining(`${traced} has spans in traces that this token may not read`)],
    notices: [],
  });
});

test.each<[string, Partial<ErasurePort>]>([
  ["has a gap", { gaps: new Set(["secret/1 is damaged"]), contextsWith: () => Promise.resolve([]) }],
  ["fails", { contextsWith: () => Promise.reject(refused("CONTEXT_NOT_FOUND", "secret/1 is gone")) }],
])("if the server's own check %s, the caller gets a gap that names no context", async (_, methods) => {
  const { gaps } = await hiddenReportOf({ conversationId: traced }, methods);
  expect(gaps).toEqual([expect.stringContaining("could not all be checked")]);
  expect(gaps.join()).not.toContain("secret");
});

test("a trace without a pointer is listed only if its conversation is not", async () => {
  const erasure = erasureOf(portWith(["read:*"]), { user: "7", prefix: "otel/shop/" });
  expect(await tracesWithoutPointers(erasure, "7", [])).toEqual([{ id: trace, twins: [] }]);
  expect(await tracesWithoutPointers(erasure, "7", [{ id: traced, twins: [] }])).toEqual([]);
  expect(await tracesWithoutPointers(erasure, "7", [{ id: stored, twins: [traced] }])).toEqual([]);
});

test.each([
  [true, 1, []],
  [false, 0, [traced]],
])(
  "an unplanned conversation whose pointers are erased (%p) makes %i gaps",
  async (isErased, gaps, named) => {
    const port = portWith(["read:*"], { stateOf: () => Promise.resolve({ size: 2n, isErased }) });
    const erasure = erasureOf(port, { user: "7" });
    const [stays, application, chatUsers] = [
      new Stays(erasure, []),
      new Application("", []),
      new ChatUsers(port),
    ];
    const search = { ...erasure, user: "7", application, planned: new Map(), stays, chatUsers };
    await reportUnlistedConversations(search, await readTrace(outlines, trace), () => false);
    expect([port.gaps.size, stays.all.map(({ contextId }) => contextId)]).toEqual([gaps, named]);
  },
);

test.each([
  ["42", "users/guest/blocked/users", "42"],
  ["42", "customer_7/contacts", "user_42"],
  ["m5081", "users/guest", "m5081"],
])("the items of %s below another person, in %s, are in doubt", (user, outer, label) => {
  const labels = labelsOf(`langgraph-store/${outer}`);
  const mentions = [mentionInNamespace([...labels, label], user), mentionInKey(labels, label, user)];
  expect(mentions).toMatchObject([{ isClear: false }, { isClear: false }]);
});

test.each([
  ["acme/otel/shop/7", "certain"],
  ["otel/shop/7", "doubtful"],
  ["globex/otel/shop/7", undefined],
] as const)("the erasure of acme/chats/7 has on a late trace of %s the claim %p", (id, claim) => {
  const half = { firstMs: 0, lastMs: 10, marks: [], rivals: [], unrelated: [] };
  const scopes = parseScopes(["erase:*"]);
  const chat: ErasedChat = {
    kind: "chat",
    erasure: "1",
    name: "7",
    users: [],
    traced: [],
    stored: { id: "acme/chats/7", source: "plain", ...half },
    isShared: false,
    needsUser: false,
    wholeTraces: [],
    partTraces: [],
    cause: { kind: "erasure", id: "1", atMs: 20, by: "", reason: "", scopes, prefix: "", folders: [] },
  };
  expect(matchOf(chat, id, { contextId: trace, beganMs: 5, users: new Set(), marks: new Set() })).toBe(claim);
});
