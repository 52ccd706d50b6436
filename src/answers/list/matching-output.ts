/**
 * Finds words in the long outputs of Claude Code's tools, of which the messages of a conversation have only a part.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import {
  type ConversationMatch,
  ConversationMatchSchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { Conversation } from "../../readers/conversation.ts";
import { isOutputPiece, toolOutputKey } from "../../readers/formats/claude/tool-output.ts";
import { parseJson } from "../../readers/formats/values.ts";
import type { LedgerPort } from "../../readers/ledger-port.ts";
import type { AllWords } from "./all-words.ts";

export async function matchingOutput(
  port: LedgerPort,
  { source, messages }: Conversation,
  words: AllWords,
): Promise<ConversationMatch | undefined> {
  if (source !== "claude") return undefined;
  const longResults = messages.filter(({ role, alsoIn }) => role === "tool" && alsoIn !== undefined);
  for (const contextId of new Set(longResults.map((message) => message.contextId)))
    for await (const { key, payload, sequence } of port.entries(contextId, 0n)) {
      const piece = key === toolOutputKey ? parseJson(payload) : undefined;
      const excerpt = isOutputPiece(piece)
        ? await words.sentenceIn(piece.text, port.options.pause)
        : undefined;
      if (excerpt !== undefined)
        return create(ConversationMatchSchema, { contextId, sequence, role: "tool", excerpt });
    }
  return undefined;
}
