import { expect, test } from "bun:test";
import { cannotMatch } from "../../src/conversations/list-rejection.ts";
import { readConversation } from "../../src/conversations/read-conversation.ts";
import { withRepeats } from "../support/release-tier.ts";
import { portOf } from "./contexts-port.ts";
import { chatNames, readChat } from "./recorded-chats.ts";
import {
  entriesOfRecording,
  readTraceRecording,
  tracedConversation,
  traceRecordingNames,
} from "./trace-recording.ts";

test.each([...chatNames])("the chat of %s is not ruled out for its own user and source", async (name) => {
  const { contexts, context } = readChat(name);
  const port = portOf(contexts);
  const { user = "", source = "" } = (await readConversation(port, context)) ?? {};
  expect(await cannotMatch(port, context, { user, source, failed: false })).toBe(false);
  expect(await cannotMatch(port, context, { user, source: "otel", failed: false })).toBe(source !== "otel");
});

const [traced = "", ...furtherTraced] = traceRecordingNames().toReversed();

test.each(withRepeats([traced], furtherTraced))(
  "the traced chat of %s is ruled out for other users only",
  async (name) => {
    const port = portOf(entriesOfRecording(readTraceRecording(name)));
    const { user = "" } = (await readConversation(port, tracedConversation)) ?? {};
    const isRuledOut = (asked: string): Promise<boolean> =>
      cannotMatch(port, tracedConversation, { user: asked, source: "otel", failed: false });
    expect([await isRuledOut(user), await isRuledOut("nobody")]).toEqual([false, true]);
  },
);
