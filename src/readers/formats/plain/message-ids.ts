/**
 * The ids that an application has given to its plain messages.
 *
 * @module
 */

import { asObject } from "../../../core/json-values.ts";
import type { Message, StoredMessage } from "../../message.ts";
import { isUiMessage } from "../ai-sdk/saved-answer.ts";
import { fieldsOf, idText } from "../message-of.ts";
import { placeholderId } from "../openai-agents/items.ts";

/** Takes the value that the message is read from. */
export function withMessageId(message: Message, json: unknown): Message {
  const outer = asObject(json);
  const { message_id, messageId: camelCased, uuid, id } = outer;
  const names = isUiMessage(json) ? [id] : [message_id, camelCased, uuid, id, fieldsOf(outer)["id"]];
  const messageId = names.map(idText).find(Boolean);
  return messageId === undefined || placeholderId.test(messageId) ? message : { ...message, messageId };
}

/** An id that both a question and an answer have is that of their chat or turn. */
export function withoutChatIds(messages: StoredMessage[]): StoredMessage[] {
  const idsOf = (speaker: string): Set<string | undefined> =>
    new Set(messages.flatMap(({ role, messageId }) => (role === speaker ? (messageId ?? []) : [])));
  const shared = idsOf("user").intersection(idsOf("assistant"));
  if (shared.size === 0) return messages;
  return messages.map((message) =>
    shared.has(message.messageId) ? { ...message, messageId: undefined } : message,
  );
}
