import { expect, test } from "bun:test";
import { cannotMatch } from "../../src/conversations/list-rejection.ts";
import { readConversation } from "../../src/conversations/read-conversation.ts";
import { portOf } from "./contexts-port.ts";
import { chatNames, readChat } from "./recorded-chats.ts";
import { entriesOfRecording, readTraceRecording, traceRecordingNames } from "./trace-recording.ts";

test.each([...chatNames])("the chat of %s is not ruled out for its own user and source", async (name) => {
  const { contexts, context } = readChat(name);
  const port = portOf(contexts);
  const { user = "", source = "" } = (await readConversation(port, context)) ?? {};
  expect(await cannotMatch(port, context, { user, source, failed: false })).toBe(false);
  expect(await cannotMatch(port, context, { user, source: "otel", failed: false })).toBe(source !== "otel");
});

test.each(traceRecordingNames())(
  "the traces of %s are ruled out, and their conversation for other users",
  async (name) => {
    const contexts = entriesOfRecording(readTraceRecording(name));
    const port = portOf(contexts);
    for (const id of contexts.keys()) {
      const conversation = await readConversation(port, id);
      const isRuledOut = (user = ""): Promise<boolean> =>
        cannotMatch(port, id, { user, source: "otel", failed: false });
      expect([id, await isRuledOut(conversation?.user)]).toEqual([id, conversation === undefined]);
      if (conversation?.user !== undefined) expect(await isRuledOut("nobody")).toBe(true);
    }
  },
);
