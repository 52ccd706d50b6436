/**
 * The further fields of a person's plain messages, such as the columns with a name or a phone number in an imported table. They
 * are stored, but no reader shows them.
 *
 * @module
 */

import { asObject } from "../../core/json-values.ts";
import type { Conversation, ConversationPort } from "../../readers/conversation.ts";
import { plainFactsOf } from "../../readers/formats/plain/reader.ts";
import { parseJson } from "../../readers/formats/values.ts";
import { dataPart } from "../../readers/message.ts";
import { secretName } from "./records.ts";

const shownNames: ReadonlySet<string> = new Set(["role", "content", "user_id", "userId", "user"]);
/** A row with a question and its answer has the figures of the model's call too. */
const applicationName = /cost|tokens|prompt|instruction|^system(?:$|[-_.]?(?:message|msg))|^model/i;

/** Adds the fields to each message that names the user as its writer. A value is repeated only if it has changed. */
export async function withRowFields(
  port: ConversationPort,
  half: Conversation,
  user: string,
): Promise<Conversation> {
  if (half.source !== "plain") return half;
  const places = new Map<bigint, number>();
  for (const [at, { role, contextId, sequence }] of half.messages.entries())
    if (role === "user" && contextId === half.id) places.set(sequence, at);
  const messages = [...half.messages];
  const latest = new Map<string, unknown>();
  for await (const entry of port.entries(half.id, 0n)) {
    const at = places.get(entry.sequence);
    const message = at === undefined ? undefined : messages[at];
    if (at === undefined || message === undefined || plainFactsOf(entry).user !== user) continue;
    const changed = fieldsIn(entry.payload).filter(([name, value]) => latest.get(name) !== value);
    if (changed.length === 0) continue;
    for (const [name, value] of changed) latest.set(name, value);
    const text = changed.map(([name, value]) => `${name}: ${String(value)}`).join("\n");
    messages[at] = { ...message, parts: [...message.parts, dataPart("stored with this message", text)] };
  }
  return { ...half, messages };
}

/** Objects and lists are left out: they are the application's, not cells. */
function fieldsIn(payload: Uint8Array): [name: string, value: unknown][] {
  const row = asObject(parseJson(payload));
  if (row["role"] === undefined || row["content"] === undefined) return [];
  return Object.entries(row).filter(([name, value]) => {
    const joinedName = name.replaceAll(" ", "_");
    const isHidden = secretName.test(joinedName) || applicationName.test(joinedName);
    return typeof value !== "object" && value !== "" && !shownNames.has(name) && !isHidden;
  });
}
