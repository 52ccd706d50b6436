/** A message of a ShareGPT file: `from` and `value`. */

import { parsedAsWritten } from "../../../core/payload.ts";
import type { Message } from "../../message.ts";
import { messageOf } from "../message-of.ts";
import { Fields } from "../record-fields.ts";
import { asObject, firstText } from "../../../core/json-values.ts";

const speakers = [
  ["user", /^(?:human|user)$/i],
  ["assistant", /^(?:(?:chat)?gpt|assistant|ai|model|bot|bing|bard|(?:function|tool)[_-]call)$/i],
  ["tool", /^(?:observation|tool|function|(?:function|tool)[_-]response)$/i],
  ["system", /^system$/i],
] as const;

/** Returns undefined for an unknown speaker. */
export function roleOfSpeaker(from: string): string | undefined {
  return speakers.find(([, names]) => names.test(from.trim()))?.[0];
}

/** `value` is JSON, and `others` is an object with further fields. */
export function shareGptJson(from: string, value: string, others = "{}"): string {
  return `{"from":"${from}","value":${value}${others === "{}" ? "" : ","}${others.slice(1)}`;
}

/** Makes two messages of each item with `human` and `assistant`. */
export function* withoutPairs(items: Iterable<string>): Generator<string, void> {
  for (const item of items) {
    const fields = new Fields(item);
    const [question, answer] = [fields.members.get("human"), fields.members.get("assistant")];
    if (question === undefined || answer === undefined) yield item;
    else {
      yield shareGptJson("human", question);
      yield shareGptJson("assistant", answer, fields.without("human", "assistant"));
    }
  }
}

/** Returns undefined for any other value. An unknown speaker counts only if it is the entry's key, as after an import. */
export function shareGptMessageOf(json: unknown, key?: string): Message | undefined {
  const { from, role: named, value, text, content } = asObject(json);
  const [speaker = "", said] = [firstText(from, named), firstText(value, text, content)];
  const role = roleOfSpeaker(speaker) ?? (speaker === key ? key : undefined);
  if (role === undefined || said === undefined) return undefined;
  const calls = speaker.endsWith("call") ? parsedAsWritten(said) : undefined;
  // Calls have no ids, and a result answers the latest.
  if (calls === undefined) return messageOf({ role, content: said, tool_call_id: "call" });
  return messageOf({ role, tool_calls: [calls].flat().map((call) => ({ ...asObject(call), id: "call" })) });
}
