import { create } from "@bufbuild/protobuf";
import { describe, expect, test } from "bun:test";
import { sampleEntries } from "../../src/readers/conversation.ts";
import { conversationIdOf, membersOf } from "../../src/readers/members.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { erasesMetadataName, erasureKey } from "../../src/core/erasure.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { portOf } from "./contexts-port.ts";
import { readChat } from "./recorded-chats.ts";
import { entriesOfRecording, readTraceRecording, tracedConversation } from "./trace-recording.ts";

type Contexts = Map<string, Entry[]>;

/** Replaces a text in the ids and payloads of contexts. */
function renamed(contexts: Contexts, from: string | RegExp, to: string): Contexts {
  const changed = (entry: Entry): Entry => ({
    ...entry,
    payload: new TextEncoder().encode(new TextDecoder().decode(entry.payload).replaceAll(from, to)),
  });
  return new Map([...contexts].map(([id, entries]) => [id.replaceAll(from, to), entries.map(changed)]));
}

function append(contexts: Contexts, contextId: string, entry: Entry | undefined): void {
  const entries = contexts.get(contextId) ?? [];
  contexts.set(contextId, [...entries, { ...(entry as Entry), sequence: BigInt(entries.length + 1) }]);
}

function erased(entries: readonly Entry[] = []): Entry[] {
  return entries.map(({ sequence }) => create(EntrySchema, { sequence, erased: {} }));
}

async function rolesOf(contexts: Contexts, id: string): Promise<string[]> {
  return (await membersOf(portOf(contexts), id)).map(({ role }) => role);
}

describe("Claude", () => {
  const { context, contexts } = readChat("claude-python");
  const subagent = [...contexts.keys()].find((id) => id !== context) ?? "";

  test("a session has its subagent, but not those of a session whose id begins alike, nor a session below it", async () => {
    const all = new Map(contexts);
    for (const [id, entries] of contexts) all.set(id.replace(context, `${context}0`), entries);
    all.set(`${context}/other`, contexts.get(context) ?? []);
    expect((await membersOf(portOf(all), context)).map(({ contextId }) => contextId)).toEqual([
      context,
      subagent,
    ]);
    expect(await readConversation(portOf(all), subagent)).toBeUndefined();
  });

  test("a subagent that the caller may not read is refused or marked", async () => {
    const port = portOf(contexts, [subagent]);
    await expect(readConversation(port, context)).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
    const conversation = await readConversation(port, context, { marksWithheld: true });
    expect(conversation?.members[1]).toMatchObject({ contextId: subagent, isWithheld: true });
    expect(conversation?.messages.filter(({ agent }) => agent !== undefined)).toEqual([]);
  });

  test("a subagent whose session is erased or unreadable is a conversation of its own", async () => {
    const rest = new Map(contexts).set(context, erased(contexts.get(context)));
    expect(await conversationIdOf(portOf(rest), subagent)).toBe(subagent);
    expect(await conversationIdOf(portOf(contexts, [context]), subagent)).toBe(subagent);
  });

  test("the limits are for all members together, and count each entry once", async () => {
    // Nothing is kept of the store's summaries and of the copies of requests.
    const entries = [...contexts.values()]
      .flat()
      .filter(({ key }) => /^line:(?!api-request-)/.test(key)).length;
    expect(await readConversation(portOf(contexts), context, { entries })).toBeDefined();
    for (const limits of [{ entries: entries - 1 }, { bytes: 1000 }])
      await expect(readConversation(portOf(contexts), context, limits)).rejects.toMatchObject({
        facts: { reason: "CONVERSATION_TOO_LARGE" },
      });
  });
});

describe("Pydantic AI", () => {
  const { context, contexts } = readChat("pydantic-ai-python");
  const history = context.replace("conversations", "histories");

  test("a conversation has the history and the runs of the step store, which also stand alone", async () => {
    expect(await rolesOf(contexts, context)).toEqual(["main", "history", "run", "run"]);
    const steps = new Map([...contexts].filter(([id]) => id !== context));
    expect(await rolesOf(steps, history)).toEqual(["main", "run", "run"]);
  });

  test("the scope is the user only until a run names one", async () => {
    const named = renamed(contexts, '"metadata":{}', '"metadata":{"user_id":"user/8"}');
    const all = new Map(named).set(context, contexts.get(context) ?? []);
    expect((await readConversation(portOf(all), context))?.users).toEqual(["user/8"]);
  });

  test("a pointer to the run of another conversation adds nothing", async () => {
    const all = new Map(contexts);
    const [id = "", entries] =
      [...renamed(contexts, "garden", "pond")].find(([each]) => each.includes("/runs/")) ?? [];
    all.set(id.replace(/[^/]+$/, "other"), entries ?? []);
    append(all, history, { ...(contexts.get(history)?.[0] as Entry), metadata: { run: "other" } });
    expect(await rolesOf(all, context)).toEqual(["main", "history", "run", "run"]);
  });
});

describe("traces", () => {
  const contexts = entriesOfRecording(readTraceRecording("openai+genai"));
  const traces = [...contexts.keys()].filter((id) => id.includes("/traces/"));
  const [first = "", second = ""] = traces;

  test("each trace leads to its conversation, and a service is none", async () => {
    const port = portOf(contexts);
    for (const trace of traces) expect(await conversationIdOf(port, trace)).toBe(tracedConversation);
    expect(await conversationIdOf(port, "otel/shop")).toBeUndefined();
  });

  test("a copied pointer adds nothing to another conversation", async () => {
    const all = new Map(contexts).set("otel/shop/other", contexts.get(tracedConversation) ?? []);
    expect(await rolesOf(all, "otel/shop/other")).toEqual(["main"]);
  });

  test("a conversation at two services is one, and a shared trace names the other conversation", async () => {
    const all = new Map(contexts);
    const pointer = contexts
      .get(tracedConversation)
      ?.find(({ payload }) => new TextDecoder().decode(payload).includes(first));
    for (const [from, to, contextId] of [
      ['"shop"', '"bank"', "otel/bank/chat-7"],
      ["chat-7", "chat-8", "otel/shop/chat-8"],
    ] as const) {
      for (const entry of renamed(contexts, from, to).get(first) ?? [])
        if (entry.key === "span") append(all, first, { ...entry, key: "log" });
      append(all, contextId, pointer);
    }
    const members = await membersOf(portOf(all), tracedConversation);
    expect(members.find(({ contextId }) => contextId === first)?.sharedWith).toEqual(["otel/shop/chat-8"]);
    expect(members.find(({ role }) => role === "service")?.contextId).toBe("otel/bank/chat-7");
    expect(await conversationIdOf(portOf(all), "otel/bank/chat-7")).toBe(tracedConversation);
  });

  test("a second person is a user too", async () => {
    const all = new Map(contexts).set(second, renamed(contexts, "user-42", "user-43").get(second) ?? []);
    expect((await readConversation(portOf(all), tracedConversation))?.users).toEqual(["user-42", "user-43"]);
  });

  test("records are left out as soon as their erasure is recorded", async () => {
    const all = new Map(contexts);
    const to = contexts.get(first)?.length;
    const record = { key: erasureKey, metadata: { [erasesMetadataName]: `1-${to}` } };
    append(
      all,
      first,
      create(EntrySchema, { ...record, payload: encodeUtf8(JSON.stringify({ from: 1, to })) }),
    );
    const { messages = [] } = (await readConversation(portOf(all), tracedConversation)) ?? {};
    expect(new Set(messages.map(({ contextId }) => contextId))).toEqual(new Set(traces.slice(1)));
  });

  test("an erased trace and a withheld one stay visible", async () => {
    const port = portOf(new Map(contexts).set(first, erased(contexts.get(first))), [second]);
    await expect(membersOf(port, tracedConversation)).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
    const { members = [] } =
      (await readConversation(port, tracedConversation, { marksWithheld: true })) ?? {};
    expect(members.find(({ contextId }) => contextId === first)?.erased).toBeGreaterThan(0);
    expect(members.find(({ contextId }) => contextId === second)?.isWithheld).toBe(true);
  });
});

test("a LangGraph thread has each user that a run has named", async () => {
  const { context, contexts } = readChat("langgraph-python");
  const checkpoint = renamed(contexts, "user/7", "user/8")
    .get(context)
    ?.findLast(({ key }) => key.startsWith("checkpoint:"));
  append(contexts, context, checkpoint);
  expect((await readConversation(portOf(contexts), context))?.users).toEqual(["user/7", "user/8"]);
});

test("a long context that is no conversation is told from its first entries", async () => {
  const notes = Array.from({ length: 500 }, (_, at) =>
    create(EntrySchema, { key: "note", sequence: BigInt(at + 1) }),
  );
  const port = portOf(new Map([["notes", notes]]));
  expect(await readConversation(port, "notes")).toBeUndefined();
  expect(port.taken).toBe(sampleEntries);
});

test("an ADK session has its user after its first entry is erased", async () => {
  const { context, contexts } = readChat("adk-python");
  const entries = contexts.get(context) ?? [];
  contexts.set(context, [...erased(entries.slice(0, 1)), ...entries.slice(1)]);
  expect((await readConversation(portOf(contexts), context))?.user).toBe("user/7");
});
