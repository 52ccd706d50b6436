/**
 * Finds the message of a conversation that has the words of a query.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import type { PlacedMessage } from "../../readers/conversation.ts";
import type { Part } from "../../readers/message.ts";
import { isString, type Json, textOf } from "../../core/json-view.ts";
import { decodeUtf8 } from "../../core/utf8.ts";
import {
  type ConversationMatch,
  ConversationMatchSchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { AllWords } from "./all-words.ts";

/** Prefers the talk between the person and the agent to the work behind it, and an earlier message to a later one. */
export async function matchingMessage(
  messages: readonly PlacedMessage[],
  words: AllWords,
  pause: () => Promise<void> | undefined,
): Promise<ConversationMatch | undefined> {
  for (const { contextId, sequence, role, parts } of messages.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const excerpt = await words.sentenceIn(parts.map(textOfPart).join("\n"), pause);
    if (excerpt !== undefined) return create(ConversationMatchSchema, { contextId, sequence, role, excerpt });
  }
  return undefined;
}

/** True for a message or a match that is the application's own input to a model. */
export function isInstruction({ role }: { readonly role: string }): boolean {
  return role === "system" || role === "prompt";
}

function rankOf({ role, parts, isSideCall, dropped }: PlacedMessage): number {
  if (isInstruction({ role })) return 3;
  if (isSideCall === true || dropped !== undefined) return 2;
  return (role === "user" || role === "assistant") && parts.some(({ kind }) => kind === "text") ? 0 : 1;
}

export function textOfPart(part: Part): string {
  switch (part.kind) {
    case "call":
      return `${part.name} ${textOfJson(part.arguments)}`;
    case "result":
    case "data":
      return textOfJson(part.value);
    case "file":
      return part.name ?? "";
    case "text":
    case "reasoning":
    case "notice":
      return part.text;
  }
}

/** An escape would hide the word that it is in or before. A string may hold JSON again. */
function textOfJson(json: Json): string {
  const text = isString(json) ? textOf(json) : decodeUtf8(json);
  if (!/^\s*[[{]/.test(text)) return text;
  return text.replaceAll(
    /\\(?:u[\da-fA-F]{4}|["\\/bfnrt])/g,
    (escape) => JSON.parse(`"${escape}"`) as string,
  );
}
