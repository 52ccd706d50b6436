import { expect, test } from "bun:test";
import { dirname } from "node:path";
import { lineOf } from "../../src/indexes/catalog/line.ts";
import type { Conversation } from "../../src/readers/conversation.ts";
import { abridgersOf } from "../../src/readers/abridgement.ts";
import type { Detail } from "../../src/readers/kept-readers.ts";
import { conversationIdOf, ownsMembers } from "../../src/readers/members.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { ReadProgress } from "../../src/readers/read-progress.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { conversationSteps } from "../../src/readers/rows/step-rows.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { isReleaseTier } from "../support/release-tier.ts";

type Contexts = ReadonlyMap<string, readonly Entry[]>;

const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];
const filler = Array.from({ length: 400 }, (_, at) => `leaf${at}`).join(" ");

function changed(contexts: Contexts, change: (entries: readonly Entry[]) => Entry[]): Contexts {
  return new Map(Array.from(contexts, ([id, entries]) => [id, change(entries)]));
}

/** Makes each copy of a sentence long in the same way, also in JSON within JSON. */
function inflated(entry: Entry): Entry {
  if (!["{", "["].includes(String.fromCharCode(entry.payload[0] ?? 0))) return entry;
  const text = decoder
    .decode(entry.payload)
    .replaceAll(/(?<= \w{2,20})[.?](?=\\*["']| [A-Z]|\\+n)/g, ` ${filler}$&`);
  return { ...entry, payload: encoder.encode(text) };
}

async function factsOf(conversation: Conversation | undefined) {
  if (conversation === undefined) return undefined;
  const { id, users, members } = conversation;
  const { rows, notices } = await conversationSteps(
    conversation,
    { ownerOf: () => Promise.resolve(id) },
    () => undefined,
  );
  return { users, members, rows, notices, line: lineOf(conversation) };
}

async function read(contexts: Contexts, id: string, how: Detail | ReadProgress): ReturnType<typeof factsOf> {
  const progress = typeof how === "string" ? new ReadProgress(abridgersOf[how]()) : how;
  return await factsOf(await readConversation(portOf(contexts), id, { progress }));
}

/** Outside the release tier: the first recording of each format. */
const files = [...Map.groupBy(recordingFiles(), ({ path }) => dirname(path)).values()].flatMap((ofFormat) =>
  isReleaseTier ? ofFormat : ofFormat.slice(0, 1),
);

for (const file of files) {
  const name = `${file.scenario}.${file.name}`;

  test(`${name} has the same row with abridged contents`, async () => {
    const { head, contexts } = loadRecording(file);
    for (const entries of [contexts, changed(contexts, (all) => all.map(inflated))]) {
      const whole = await read(entries, head.context, "whole");
      expect(await read(entries, head.context, "lossless"), "lossless").toEqual(whole);
      expect(await read(entries, head.context, "brief"), "brief").toEqual(whole);
    }
  });

  test(`${name} has the same row when its readers go on`, async () => {
    const { head, contexts } = loadRecording(file);
    const progress = new ReadProgress(abridgersOf.lossless());
    for (const part of [0.3, 0.7, 1])
      await read(
        changed(contexts, (all) => all.slice(0, Math.ceil(all.length * part))),
        head.context,
        progress,
      );
    expect(await read(contexts, head.context, progress)).toEqual(await read(contexts, head.context, "whole"));
  });

  test(`${name} owns only members that are its own`, async () => {
    const { head, contexts } = loadRecording(file);
    const port = portOf(contexts);
    const conversation = await readConversation(port, head.context);
    if (conversation === undefined || !(await ownsMembers(port, conversation))) return;
    for (const { contextId } of conversation.members)
      expect((await conversationIdOf(port, contextId)) ?? head.context).toBe(head.context);
  });
}
