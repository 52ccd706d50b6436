/**
 * Finds the long outputs of a line of Claude Code. A piece names the call of the line's result, and its id follows from the line's
 * sequence, which still holds once the line is erased.
 *
 * @module
 */

import { idempotentId } from "../../../core/entry-id.ts";
import { asObject, firstText } from "../../../core/json-values.ts";
import { limits } from "../../../core/limits.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import { isOutputPiece, outputKey, toolOutputKey } from "../../../readers/formats/claude/tool-output.ts";
import { outlineBytes, partListIn, SplitValue } from "../../../readers/formats/split-value.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import { objectsIn } from "../../../readers/formats/words.ts";
import type { LedgerPort } from "../../../readers/ledger-port.ts";
import { sha256Hasher } from "../../../system/sha256.ts";
import { type Attachment, attachmentsAt, type Subject } from "./attachment.ts";

export async function longOutputsOf(port: LedgerPort, subject: Subject): Promise<Attachment[]> {
  const { contextId, sequence } = subject;
  const pieces: { sequence: bigint; id: string; callId: string }[] = [];
  for await (const entry of port.entriesWithKey(contextId, toolOutputKey)) {
    const json = parseJson(entry.payload);
    // A part of a string would keep its whole piece in memory.
    const callId = isOutputPiece(json) ? Buffer.from(json.toolUseId).toString() : undefined;
    if (callId !== undefined) pieces.push({ sequence: entry.sequence, id: entry.id, callId });
  }
  if (pieces.length === 0) return [];
  const ownIds = new Set(
    Array.from({ length: pieces.length + limits.batchEntriesMax }, (_, at) =>
      idempotentId(contextId, outputKey(sequence, at + 1), sha256Hasher),
    ),
  );
  const ownCalls = new Set(pieces.filter(({ id }) => ownIds.has(id)).map(({ callId }) => callId));
  const otherLines = new Map<string, bigint>();
  for await (const line of port.entriesWithKey(contextId, "line:user"))
    for (const callId of await callsAnsweredIn(port, contextId, line))
      if (line.sequence === sequence) ownCalls.add(callId);
      else otherLines.set(callId, line.sequence);
  const own = pieces.filter(({ callId }) => ownCalls.has(callId));
  return [...Map.groupBy(own, ({ callId }) => otherLines.get(callId))].flatMap(([otherLine, some]) => {
    const whyStays = otherLine === undefined ? undefined : `entry ${otherLine} has the same result`;
    const sequences = some.map((piece) => piece.sequence);
    return attachmentsAt(contextId, sequences).map((each) => ({ ...each, whyStays }));
  });
}

async function callsAnsweredIn(port: LedgerPort, contextId: string, line: Entry): Promise<string[]> {
  const { message } = asObject(parseJson(await payloadOf(port, contextId, line)));
  return objectsIn(asObject(message)["content"]).flatMap(({ type, tool_use_id: id }) =>
    type === "tool_result" ? (firstText(id) ?? []) : [],
  );
}

async function payloadOf(port: LedgerPort, contextId: string, entry: Entry): Promise<Uint8Array> {
  const list = partListIn(entry);
  if (list === undefined || list.partsKey === "") return entry.payload;
  const value = new SplitValue();
  value.shorten(outlineBytes);
  for await (const part of port.entriesWithKey(contextId, list.partsKey))
    value.add(part.sequence, part.payload);
  return value.short(outlineBytes).json ?? entry.payload;
}
