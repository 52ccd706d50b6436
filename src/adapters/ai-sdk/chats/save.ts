/**
 * Moves a list of messages into a chat.
 *
 * @module
 */

import { jsonText } from "../../../client/json-text.ts";
import { defined } from "../../../core/defined.ts";
import { createdAtMs, createdAtOf } from "../../../core/ui-message/created-at.ts";
import type { UiMessage } from "../../../core/ui-message/message.ts";
import type { StoredMessage } from "../../../core/ui-message/run.ts";
import { change } from "./change.ts";
import type { ChatLog } from "./chat-log.ts";
import { type ChatValue, keys, newPlace, placeMetadata } from "./layout.ts";
import { hasSameContents, isSameJson } from "./plan.ts";
import { ChatRefusal } from "./refusal.ts";
import { checkedMessage } from "./request.ts";
import type { Settings } from "./settings.ts";
import type { ChatTree } from "./tree.ts";

/** Makes the messages the beginning of the current branch. It stores only those that differ, so a second call adds nothing. */
export async function save(log: ChatLog, given: unknown, settings: Settings): Promise<void> {
  if (!Array.isArray(given)) throw new ChatRefusal(400, "messages is no list: give a list of UI messages");
  const ids = new Set<string>();
  const messages = given.map((one: unknown, at): StoredMessage => {
    const message = checkedMessage(`messages[${at}]`, one, settings.maxMessageBytes);
    checkJson(`messages[${at}]`, one as UiMessage);
    // Without the SDK's option generateMessageId, saved answers have the empty id.
    const id = ids.has(message.id) ? "" : message.id;
    ids.add(id);
    return { ...message, id, ...timeOf(`messages[${at}]`, one as UiMessage), isSaved: true };
  });
  const result = await change(log, ({ tree }) => entriesFor(tree, withTimesOfTurns(messages), settings));
  if (result === "deleted") throw new ChatRefusal(409, "The chat was deleted while its messages were saved.");
}

/** Unlike the messages of a page, these have not been JSON before. */
function checkJson(field: string, { metadata, parts }: UiMessage): void {
  try {
    jsonText({ metadata, parts }, field);
  } catch (error) {
    throw error instanceof TypeError ? new ChatRefusal(400, error.message) : error;
  }
}

function timeOf(field: string, given: UiMessage): Pick<StoredMessage, "createdAt" | "timeMs"> {
  const told = createdAtOf(given);
  if (told === undefined) return {};
  const createdAt: unknown =
    told instanceof Date ? told.toJSON() : typeof told === "bigint" ? String(told) : told;
  const timeMs = createdAtMs(createdAt);
  if (timeMs === undefined)
    throw new ChatRefusal(
      400,
      `createdAt of ${field} is no time: give a Date, ISO text such as 2026-03-01T12:00:00Z, or a number since 1970`,
    );
  return { timeMs, ...(told === given.createdAt && { createdAt }) };
}

/** Many applications date only the questions, or only the answers. The other messages of a turn get that time. */
function withTimesOfTurns(messages: readonly StoredMessage[]): StoredMessage[] {
  const turns: StoredMessage[][] = [];
  for (const message of messages) {
    if (message.role === "user" || turns.length === 0) turns.push([]);
    turns.at(-1)?.push(message);
  }
  return turns.flatMap((turn) => {
    let timeMs = turn.find((message) => message.timeMs !== undefined)?.timeMs;
    return turn.map((message) => ({
      ...message,
      ...defined({ timeMs: (timeMs = message.timeMs ?? timeMs) }),
    }));
  });
}

function entriesFor(
  tree: ChatTree,
  messages: readonly StoredMessage[],
  { metadata, generateId }: Settings,
): ChatValue[] {
  const namesakes = Map.groupBy(tree.nodes(), ({ message }) => message.id);
  const current = new Set(tree.pathTo(tree.head).map(({ node }) => node));
  const entries: ChatValue[] = [];
  let [parent, head]: (string | undefined)[] = [undefined, tree.head];
  for (const message of messages) {
    const siblings = tree.childrenOf(parent);
    // A stored answer may have been continued since it was saved.
    const equal = siblings.findLast((node) => isEqual(node.message, message) || isEqual(node.saved, message));
    const known = equal ?? siblings.findLast((node) => isNewVersion(node.message, message));
    const place = known ?? newPlace(parent);
    parent = place.node;
    if (equal !== undefined) continue;
    const original =
      known === undefined
        ? namesakes.get(message.id)?.find((node) => hasSameParts(node.message, message))
        : undefined;
    const id = message.id || (known?.message.id ?? generateId());
    const value = { ...message, id, ...defined({ copyOf: original?.node }) };
    entries.push({ key: keys.message, metadata: { ...metadata, ...placeMetadata(place) }, value });
    head = place.node;
  }
  // The chat may have gone on after the list.
  const end = parent === undefined || current.has(parent) ? tree.head : parent;
  if (end !== undefined && end !== head)
    entries.push({ key: keys.branch, metadata: { node: end }, value: {} });
  return entries;
}

function isEqual(stored: UiMessage | undefined, given: UiMessage): boolean {
  if (stored?.role !== given.role || (given.id !== "" && stored.id !== given.id)) return false;
  return hasSameContents(stored, given) && (given.createdAt ?? stored.createdAt) === stored.createdAt;
}

/** A question with other words is an edit, and begins a branch. */
function isNewVersion(stored: UiMessage, given: UiMessage): boolean {
  if (given.id === "") return hasSameParts(stored, given);
  return (
    stored.id === given.id &&
    (given.role === "user" ? hasSameParts(stored, given) : stored.role === given.role)
  );
}

function hasSameParts(stored: UiMessage, given: UiMessage): boolean {
  return stored.role === given.role && isSameJson(stored.parts, given.parts);
}
