/**
 * Reads the row of a context from its entries.
 *
 * @module
 */

import { LedgerPort, type ReadingCall } from "../conversations/ledger-port.ts";
import { conversationIdOf } from "../conversations/members.ts";
import { readConversation } from "../conversations/read-conversation.ts";
import { LedgerError } from "../core/errors.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import { conversationSteps } from "../search/steps/step-rows.ts";
import { emptyLine, lineOf } from "./line.ts";
import { type ListedRow, noRelatives, type Row, type RowGap } from "./row.ts";

export interface RowReading {
  /** Of the kind `part` unless the context is the main one of a conversation. It has no relatives yet. */
  readonly row: ListedRow;
  /** True if no other member can be a conversation of its own. */
  readonly ownsMembers: boolean;
}

/** A fault of the conversation becomes the row's gap. Rejects with any other failure, such as that of the store. */
export async function readRow(call: ReadingCall, id: string): Promise<RowReading> {
  const [read, listed] = [new Set<string>(), new Set<string>()];
  const ledger: ReadingCall["ledger"] = {
    get(request, signal) {
      read.add(request.contextId);
      return call.ledger.get(request, signal);
    },
    list(range) {
      listed.add(range.prefix);
      return call.ledger.list(range);
    },
  };
  const { row, ownsMembers } = await readEntries({ ...call, ledger }, id).catch((error: unknown) => {
    call.signal?.throwIfAborted();
    return { row: { ...emptyRow("conversation", id), gap: gapOf(error) }, ownsMembers: false };
  });
  const probed = [...read.difference(new Set(row.members))];
  return { row: { ...row, probed, listed: [...listed] }, ownsMembers };
}

export function emptyRow(kind: Row["kind"], id: string): ListedRow {
  const line = emptyLine(id);
  const lists = { users: [], members: [id], probed: [], listed: [], steps: [], notices: [] };
  return { kind, id, source: undefined, ...lists, ...noRelatives, line };
}

async function readEntries(call: ReadingCall, id: string): Promise<RowReading> {
  using port = new LedgerPort(call);
  const ownerOf = (contextId: string): Promise<string | undefined> =>
    conversationIdOf(port.reads(contextId, { isOutline: true }), contextId);
  const isPart = tracePrefixOf(id) !== undefined && (await ownerOf(id)) !== id;
  const conversation = isPart ? undefined : await readConversation(port.reads(id), id, port.options);
  if (conversation === undefined) return { row: emptyRow("part", id), ownsMembers: false };
  const { source, users, members } = conversation;
  const { rows: steps, notices } = await conversationSteps(conversation, { ownerOf }, call.pause);
  return {
    row: {
      ...emptyRow("conversation", id),
      source,
      users,
      members: members.map(({ contextId }) => contextId),
      steps,
      notices,
      line: lineOf(conversation),
    },
    ownsMembers: members.every(({ role, sharedWith }) => role !== "service" && sharedWith.length === 0),
  };
}

function gapOf(error: unknown): RowGap {
  if (!(error instanceof LedgerError)) return { cause: "undecodable", text: "its entries cannot be decoded" };
  if (error.code === "DATA_LOSS") return { cause: "damaged", text: error.message };
  if (error.facts.reason === "CONVERSATION_TOO_LARGE") return { cause: "too-large", text: error.message };
  throw error;
}
