/**
 * Written transcripts, for what the programs do only at a terminal or did in older versions.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import type { Conversation } from "../../src/readers/conversation.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { firstText, type JsonObject } from "../../src/core/json-values.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { portOf } from "../conversations/contexts-port.ts";

export async function readLines(
  key: string,
  main: JsonObject[],
  subagent: JsonObject[] = [],
): Promise<Conversation> {
  const entryOf = (line: JsonObject, at: number): Entry =>
    create(EntrySchema, {
      key: `${key}:${firstText(line["type"]) ?? "session"}`,
      payload: encodeUtf8(JSON.stringify(line)),
      sequence: BigInt(at + 1),
    });
  const contexts = new Map([
    ["chat", main.map(entryOf)],
    ["chat/subagents%2Fagent-1", subagent.map(entryOf)],
  ]);
  const conversation = await readConversation(portOf(contexts), "chat");
  if (conversation === undefined) throw new Error("the lines are no conversation");
  return conversation;
}

/** Returns each message as `role: texts`, with its agent and its mark. */
export function said({ messages }: Conversation): string[] {
  return messages.map(({ role, agent, dropped, parts }) => {
    const texts = parts.map((part) => ("text" in part ? part.text : part.kind));
    return `${[dropped, agent, role].filter(Boolean).join(" ")}: ${texts.join(" ")}`;
  });
}

export function toolStatuses(conversation: Conversation): string[] {
  return stepsOf(conversation).flatMap(({ kind, status, isRoutine }) =>
    kind === "tool" ? `${isRoutine ? "routine " : ""}${status}` : [],
  );
}

export function origins({ messages }: Conversation): (string | undefined)[] {
  return messages.map(({ originId }) => originId);
}

/** Returns Claude's lines for the call of a tool and its result. */
export function claudeCall(name: string, input: JsonObject, result: JsonObject = {}): JsonObject[] {
  const id = crypto.randomUUID();
  return [
    claudeLine("assistant", [{ type: "tool_use", id, name, input }]),
    claudeLine("user", [{ type: "tool_result", tool_use_id: id, content: "done", ...result }]),
  ];
}

export function claudeLine(role: string, content: unknown): JsonObject {
  return { type: role, sessionId: "1", uuid: crypto.randomUUID(), message: { role, content } };
}
