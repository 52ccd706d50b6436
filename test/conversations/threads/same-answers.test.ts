/** Whatever a real framework has written, a reading thread gives the same answers as the main thread. */

import { afterAll, expect, test } from "bun:test";
import { toBinary } from "@bufbuild/protobuf";
import { linksDerivation } from "../../../src/answers/causes/linked-conversation.ts";
import { listFeedback } from "../../../src/answers/feedback/service.ts";
import { TextReader } from "../../../src/answers/search/conversations/text-reader.ts";
import { stepsDerivation } from "../../../src/answers/steps/steps-derivation.ts";
import { streamConversation } from "../../../src/answers/transcript/stream-conversation.ts";
import { ReadConversationResponseSchema } from "../../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { readRow } from "../../../src/indexes/catalog/read-row.ts";
import { LedgerPort } from "../../../src/readers/ledger-port.ts";
import { membersOf } from "../../../src/readers/members.ts";
import { runTask } from "../../../src/readers/threads/reading-task.ts";
import { createReadingThreads } from "../../../src/server/conversation-threads.ts";
import { type CatalogCall, catalogWorld } from "../../catalog/catalog-world.ts";
import { storeEntries } from "../../catalog/entries-call.ts";
import { loadRecording, recordingFiles } from "../../recordings/recordings.ts";
import { sized } from "../../support/sized.ts";

const threads = createReadingThreads(2, console);
afterAll(() => threads?.stop());

async function answersOf(call: CatalogCall, id: string): Promise<unknown> {
  const { row } = await readRow(call, id);
  if (row.kind !== "conversation") return row;
  const responses = streamConversation(call, id, undefined, { isBinary: call.threads !== undefined });
  using port = new LedgerPort(call);
  return {
    row,
    transcript: await Array.fromAsync(responses, (each) => toBinary(ReadConversationResponseSchema, each)),
    feedback: await listFeedback(call, id),
    links: await runTask(linksDerivation, call, id, id),
    steps: await runTask(stepsDerivation, call, id, id),
    texts: await new TextReader(call, Infinity).messagesOf(id, Infinity),
    members: await membersOf(port.outlines(), id),
  };
}

const files = recordingFiles().filter((_, at) => at % sized(12, 1) === 0);

test.each(files.map((file) => [`${file.scenario}/${file.name}`, file] as const))("%s", async (_, file) => {
  const { head, contexts } = loadRecording(file);
  const local = catalogWorld();
  await storeEntries(local.ledger, contexts);
  threads?.forget(undefined);
  const remote = catalogWorld(local, undefined, { threads });
  const id = head.context || ([...contexts.keys()][0] ?? "");
  expect(await answersOf(remote.call(), id)).toStrictEqual(await answersOf(local.call(), id));
});
