import { expect, test } from "bun:test";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { loadRecording, recordingFiles } from "./recordings.ts";
import { comparedFacts } from "./truth.ts";

for (const file of recordingFiles()) {
  const { head, contexts } = loadRecording(file);
  const { context, truth } = head;
  if (truth === undefined) continue;
  test(`${file.scenario}.${file.name} is read as it happened`, async () => {
    const conversation = await readConversation(portOf(contexts), context);
    if (conversation === undefined) throw new Error(`${context} is no conversation`);
    const { read, expected } = comparedFacts(conversation, truth);
    expect(read).toEqual(expected);
  });
}
