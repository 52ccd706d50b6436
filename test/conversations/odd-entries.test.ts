/** Any writer of a context can store anything, and the server reads it. */

import { create } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { parseJson } from "../../src/readers/formats/values.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { summaryOf } from "../../src/readers/summary.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { agentNames } from "../coding-agents/programs.ts";
import { recordedContexts } from "../coding-agents/recordings.ts";
import { allRecordings } from "../console/recording.ts";
import { isReleaseTier } from "../support/release-tier.ts";
import { portOf } from "./contexts-port.ts";
import { chatNames, readChat } from "./recorded-chats.ts";
import {
  entriesOfRecording,
  readTraceRecording,
  tracedConversation,
  traceRecordingNames,
} from "./trace-recording.ts";
import { conversationIn } from "./written-traces.ts";

type Draft = Partial<Pick<Entry, "key" | "metadata" | "payload">>;

const bytesOf = (value: unknown): Uint8Array => encodeUtf8(JSON.stringify(value));
const numbered = (drafts: readonly Draft[]): Entry[] =>
  drafts.map((draft, at) => ({ ...create(EntrySchema), ...draft, sequence: BigInt(at + 1) }));
const nested = (depth: number): unknown => JSON.parse("[".repeat(depth) + "]".repeat(depth));

/** Replaces the value that a path of numbers leads to, also within a string of JSON. */
function withValue(json: unknown, path: readonly number[], value: unknown): unknown {
  const [step, ...rest] = path;
  if (step === undefined) return value;
  if (typeof json === "string" && /^[[{]/.test(json))
    return JSON.stringify(withValue(parseJson(encodeUtf8(json)), path, value));
  if (typeof json !== "object" || json === null) return value;
  const members = Object.entries(json);
  // Most of a record is in its largest member.
  const sizes = members.map(([, member]) => JSON.stringify(member).length);
  const chosen = step % 2 === 0 ? sizes.indexOf(Math.max(...sizes)) : (step >> 1) % members.length;
  const changed = members.map(([name, member], at): [string, unknown] => [
    name,
    at === chosen ? withValue(member, rest, value) : member,
  ]);
  return Array.isArray(json) ? changed.map(([, member]) => member) : Object.fromEntries(changed);
}

test("no reader throws when entries are changed, lost, reordered or of another framework", async () => {
  const recordings = [
    ...allRecordings().map(({ entries }) => ({ context: "chat", contexts: new Map([["chat", entries]]) })),
    ...chatNames.map(readChat),
    ...(await Promise.all(agentNames.map((name) => recordedContexts(name)))).map((contexts) => ({
      context: "chat",
      contexts,
    })),
    ...traceRecordingNames().map((name) => ({
      context: tracedConversation,
      contexts: entriesOfRecording(readTraceRecording(name)),
    })),
  ];
  const everyEntry = recordings.flatMap(({ contexts }) => [...contexts.values()].flat());
  const change = fc.record({
    kind: fc.constantFrom("value", "value", "value", "value", "cut", "lose", "repeat", "foreign", "metadata"),
    at: fc.nat(),
    other: fc.nat(),
    path: fc.array(fc.nat(99), { maxLength: 8 }),
    value: fc.oneof(
      fc.jsonValue({ maxDepth: 2 }),
      fc.constantFrom({ toString: 1 }, [null], -1, 1e300, "9".repeat(20), "__proto__", "\uD800", nested(490)),
    ),
  });
  const property = fc.property(
    fc.nat(recordings.length - 1),
    fc.array(change, { minLength: 5, maxLength: 30 }),
    async (nth, changes) => {
      const { context = "", contexts = [] } = recordings[nth] ?? {};
      const lists = new Map<string, Draft[]>(Array.from(contexts, ([id, entries]) => [id, [...entries]]));
      const places = [...lists.values()].flatMap((drafts) => drafts.map((_, place) => ({ drafts, place })));
      for (const { kind, at, other, path, value } of changes) {
        const { drafts = [], place = 0 } = places[at % places.length] ?? {};
        const { payload = new Uint8Array(), metadata = {}, key = "" } = drafts[place] ?? {};
        drafts[place] = {
          value: () => ({ key, metadata, payload: bytesOf(withValue(parseJson(payload), path, value)) }),
          cut: () => ({ key, metadata, payload: payload.subarray(0, other % (payload.length + 1)) }),
          lose: () => ({}),
          repeat: () => drafts[other % drafts.length] ?? {},
          foreign: () => everyEntry[other % everyEntry.length] ?? {},
          metadata: () => ({
            key,
            payload,
            metadata: { ...metadata, parent: metadata["id"] ?? "", large: String(other % 9) },
          }),
        }[kind]();
      }
      const port = portOf(new Map(Array.from(lists, ([id, drafts]) => [id, numbered(drafts)])));
      const conversation = await readConversation(port, context);
      if (conversation === undefined) return;
      const { inputTokens, cost = 0 } = summaryOf(conversation);
      expect(inputTokens >= 0n && Number.isFinite(cost)).toBe(true);
      const misplaced = conversation.messages.filter(
        ({ contextId, sequence }) => lists.get(contextId)?.[Number(sequence) - 1] === undefined,
      );
      expect(() => stepsOf(conversation)).not.toThrow();
      expect(misplaced).toEqual([]);
    },
  );
  await fc.assert(property, { numRuns: isReleaseTier ? 1000 : 100 });
});

// The work for each of these must not grow as the product of its two sizes.
test("a marker of an OpenAI session may name very many ranges of very many items", async () => {
  const item = {
    key: "item:message",
    metadata: { sdk: "python", staged: "" },
    payload: bytesOf({ role: "user", content: "a" }),
  };
  const adds = [[1, 2], ...Array.from({ length: 300_000 }, () => [0, 0])];
  const marker = { key: "marker", payload: bytesOf({ start: 0, through: 0, adds }) };
  const entries = numbered([...Array.from({ length: 20_000 }, () => item), marker]);
  expect((await conversationIn(new Map([["chat", entries]]), "chat")).messages).toHaveLength(2);
});

test("a checkpoint of LangGraph may have very many messages and very long parents", async () => {
  const messages = Array.from({ length: 10_000 }, (_, id) => ({ id: `m${id}`, role: "user", content: "a" }));
  const content = {
    checkpoint: { channel_values: { messages } },
    metadata: { parents: { "": "x".repeat(200_000) } },
  };
  const entries = numbered([{ key: "checkpoint:inner", metadata: { id: "1" }, payload: bytesOf(content) }]);
  expect((await conversationIn(new Map([["chat", entries]]), "chat")).messages).toHaveLength(10_000);
});
