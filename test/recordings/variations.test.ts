/** Every recording of traces is changed in ways that mean nothing, and must be read as before. */

import { expect, test } from "bun:test";
import type { Conversation } from "../../src/readers/conversation.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { conversationIn } from "../conversations/written-traces.ts";
import { everyRecordingFile, loadRecording, type RecordingName } from "./recordings.ts";
import { gatewayTracesOf } from "./variations/gateways.ts";
import { type Reading, readingOf } from "./variations/reading.ts";
import type { Contexts } from "./variations/records.ts";
import { type Sums, sumsOf } from "./variations/sums.ts";
import { variations } from "./variations/variations.ts";

interface TracedChat {
  readonly recording: string;
  readonly contexts: Contexts;
  readonly original: Conversation;
}

/** Of a chat that is stored too, only the traces are read. */
async function tracedChatsOf(file: RecordingName): Promise<TracedChat[]> {
  const { head, contexts } = loadRecording(file);
  const traced = new Map([...contexts].filter(([id]) => id.startsWith("otel/")));
  const chats: TracedChat[] = [];
  for (const id of traced.keys()) {
    if (id !== head.context && !/^otel\/(?!traces\/).+\/./.test(id)) continue;
    const original = await readConversation(portOf(traced), id);
    // The id of an inner agent leads to the chat around it.
    if (original?.id !== id) continue;
    const own = original.members.map(({ contextId }) => [contextId, traced.get(contextId) ?? []] as const);
    chats.push({ recording: `${file.scenario}.${file.name}`, contexts: new Map(own), original });
  }
  return chats;
}

const chats = (await Promise.all(everyRecordingFile.map(tracedChatsOf))).flat();

test("every recording of traces has a chat to vary", () => {
  const files = everyRecordingFile.filter(({ path }) => path.startsWith(`${import.meta.dir}/otel/`));
  const varied = new Set(chats.map(({ recording }) => recording));
  expect(files.filter(({ scenario, name }) => !varied.has(`${scenario}.${name}`))).toEqual([]);
});

test.each([...variations])("$name changes no reading", async (variation) => {
  const { vary, changesMin, deletesMessages, trueNotice } = variation;
  const changed = new Set<string>();
  const read: Record<string, Reading> = {};
  const expected: Record<string, Reading> = {};
  for (const { recording, contexts, original } of chats) {
    const varied = vary(contexts, original);
    if (varied === contexts) continue;
    changed.add(recording);
    const before = readingOf(original, deletesMessages);
    const { notices, ...facts } = readingOf(await conversationIn(varied, original.id), deletesMessages);
    const after = { ...facts, notices: notices.filter((notice) => notice !== trueNotice) };
    const kept = { ...before, notices: before.notices.filter((notice) => after.notices.includes(notice)) };
    if (Bun.deepEquals(kept, after)) continue;
    read[`${recording} ${original.id}`] = after;
    expected[`${recording} ${original.id}`] = kept;
  }
  expect(read).toEqual(expected);
  expect(changed.size).toBeGreaterThanOrEqual(changesMin);
});

test("a gateway's own trace of each call changes no sum", async () => {
  const changed = new Set<string>();
  const read: Record<string, Sums> = {};
  const expected: Record<string, Sums> = {};
  for (const { recording, original } of chats) {
    const traces = gatewayTracesOf(original);
    if (traces.size === 0) continue;
    changed.add(recording);
    const added = await Promise.all(traces.keys().map((id) => conversationIn(traces, id)));
    const [before, after] = [await sumsOf([original]), await sumsOf([original, ...added])];
    if (Bun.deepEquals(before, after)) continue;
    read[`${recording} ${original.id}`] = after;
    expected[`${recording} ${original.id}`] = before;
  }
  expect(read).toEqual(expected);
  expect(changed.size).toBeGreaterThanOrEqual(100);
});
