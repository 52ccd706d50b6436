/**
 * Moves a list of messages into a chat.
 *
 * @module
 */

import type { UiMessage } from "../../../core/ui-message/message.ts";
import { change } from "./change.ts";
import type { ChatLog } from "./chat-log.ts";
import { type ChatValue, keys, newPlace, placeMetadata } from "./layout.ts";
import { hasSameContents } from "./plan.ts";
import { ChatRefusal } from "./refusal.ts";
import { checkedMessage } from "./request.ts";
import type { Settings } from "./settings.ts";
import type { ChatTree } from "./tree.ts";

/** Stores the messages after the longest beginning that the chat has already, so a second call adds nothing. */
export async function save(log: ChatLog, given: unknown, settings: Settings): Promise<void> {
  if (!Array.isArray(given)) throw new ChatRefusal(400, "messages is no list: give a list of UI messages");
  const ids = new Set<string>();
  const messages = given.map((one: unknown, at) => {
    const message = checkedMessage(`messages[${at}]`, one, settings.maxMessageBytes);
    // Without the SDK's option generateMessageId, saved answers have the empty id.
    const id = ids.has(message.id) ? "" : message.id;
    ids.add(id);
    return { ...message, id };
  });
  const result = await change(log, ({ tree }) => entriesFor(tree, messages, settings));
  if (result === "deleted") throw new ChatRefusal(409, "The chat was deleted while its messages were saved.");
}

function entriesFor(
  tree: ChatTree,
  messages: readonly UiMessage[],
  { metadata, generateId }: Settings,
): ChatValue[] {
  const entries: ChatValue[] = [];
  let parent: string | undefined;
  for (const message of messages) {
    const stored = tree.childrenOf(parent).findLast((child) => isSame(child.message, message));
    const place = stored ?? newPlace(parent);
    if (stored === undefined)
      entries.push({
        key: keys.message,
        metadata: { ...metadata, ...placeMetadata(place) },
        value: { ...message, id: message.id || generateId() },
      });
    parent = place.node;
  }
  return entries;
}

/** A stored answer may have been continued since it moved in. */
function isSame(stored: UiMessage, given: UiMessage): boolean {
  if (stored.role !== given.role || (given.id !== "" && stored.id !== given.id)) return false;
  return (given.role === "assistant" && given.id !== "") || hasSameContents(stored, given);
}
