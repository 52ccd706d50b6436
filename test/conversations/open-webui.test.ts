/** Open WebUI's filter has one trace for a chat, whose root has the first question and arrives last. */

import { expect, test } from "bun:test";
import { loadRecording } from "../recordings/recordings.ts";
import { comparedFacts, type Truth } from "../recordings/truth.ts";
import { conversationIn } from "./written-traces.ts";

test("a chat of Open WebUI has each turn once before its root has arrived", async () => {
  const { head, contexts } = loadRecording<{ truth: Truth }>({
    scenario: "parcel",
    name: "open-webui+langfuse",
  });
  const early = new Map(
    Array.from(contexts, ([id, entries]) => [id, id.includes("/traces/") ? entries.slice(0, -1) : entries]),
  );
  const conversation = await conversationIn(early, head.context);
  expect(conversation.spans?.filter(({ parent }) => parent === undefined)).toHaveLength(4);
  const { read, expected } = comparedFacts(conversation, head.truth);
  expect(read).toEqual(expected);
});
