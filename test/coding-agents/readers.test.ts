import { create } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { agentNames, prompts } from "./programs.ts";
import { expectConversation, readRecording, recordedContexts } from "./recordings.ts";

test.each([...agentNames])("each message, call and token of %s counts once", async (name) => {
  const conversation = await readConversation(portOf(await recordedContexts(name)), "chat");
  expectConversation(name, conversation, readRecording(name).modelCalls);
});

test("a rewind of Gemini CLI removes its message and the later ones", async () => {
  const contexts = await recordedContexts("gemini");
  const entries = contexts.get("chat") ?? [];
  const lines = entries.map(({ payload }) => new TextDecoder().decode(payload));
  const { id } = JSON.parse(lines.find((line) => line.includes(prompts[2] ?? "")) ?? "") as { id: string };
  const payload = encodeUtf8(JSON.stringify({ $rewindTo: id }));
  entries.push(
    create(EntrySchema, { key: "gemini-line:session", payload, sequence: BigInt(lines.length + 1) }),
  );
  const { messages = [] } = (await readConversation(portOf(contexts), "chat")) ?? {};
  expect(messages.filter(({ dropped }) => dropped === "removed").map(({ parts }) => parts)).toEqual([
    [{ kind: "text", text: prompts[2] ?? "" }],
    [{ kind: "text", text: "Goodbye." }],
  ]);
});
