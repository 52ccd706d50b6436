/**
 * Compares a context of a dump with what the ledger has under its id.
 *
 * @module
 */

import { storedFields } from "../../../client/entry.ts";
import type { Entry } from "../../../core/entry.ts";
import { recordedErasure } from "../../../core/erasure.ts";
import { timeText } from "../../../core/json-lines/readable-line.ts";
import { readPayload, typeOf } from "../../../core/readable-payload.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { withoutControls } from "../../../core/utf8.ts";
import type { Session } from "../../session.ts";
import { comparedFormOf } from "../secrets/comparison.ts";
import { type ContextCopy, refusal } from "./context-copy.ts";
import type { CopyTable } from "./copy-table.ts";
import { nsPerMs } from "./dumped-entry.ts";
import { gapAuthor } from "./gaps.ts";

const prefixRemedy = "import it under a --prefix of its own, such as --prefix copy/";

/** Puts the stored entries in the place of the dump's. Throws unless they are the beginning of the same history. */
export async function adoptStored(
  { client, signal }: Session,
  table: CopyTable,
  copy: ContextCopy,
): Promise<void> {
  const { contextId } = copy;
  const before = BigInt(Math.max(copy.last, table.lastNamed(copy.sourceId)) + 2);
  for await (const message of client.get(contextId, { before, signal })) {
    const stored = storedFields(message);
    const { sequence } = stored;
    const dumped = table.entry(contextId, sequence);
    if (dumped !== undefined && !isSame(stored, dumped))
      throw refusal(contextId, `has another entry at sequence ${sequence} than the dump`, prefixRemedy);
    const hasContents = (stored.erased ?? recordedErasure(stored)) === undefined;
    if (dumped === undefined && hasContents && sequence <= copy.last)
      throw refusal(
        contextId,
        `has an entry at sequence ${sequence}, which the dump lacks`,
        `dump the whole context, erase here what was erased there, or ${prefixRemedy}`,
      );
    if (dumped !== undefined && copy.ownParts?.has(sequence) !== true) copy.present += 1;
    table.put(contextId, stored, message.contentHash);
    copy.storedThrough = sequence;
  }
}

function isSame(stored: Entry, dumped: Entry): boolean {
  const hasTime = stored.appendedAtNs / nsPerMs === dumped.appendedAtNs / nsPerMs;
  // An entry that was erased after its import stays erased.
  if (stored.erased !== undefined) return hasTime && stored.erased.by !== gapAuthor;
  // Imports of 0.7.0 and before have the time of the source in the metadata.
  const wasImported = statedTime(stored) === (statedTime(dumped) ?? timeText(dumped.appendedAtNs));
  return (hasTime || wasImported) && stored.key === dumped.key && hasSamePayload(stored, dumped);
}

function statedTime({ metadata }: Entry): string | undefined {
  return metadata.find(([name]) => name === "time")?.[1];
}

/** A dump puts JSON on one line, and an import may have replaced its secrets. */
function hasSamePayload(stored: Entry, dumped: Entry): boolean {
  if (sameBytes(stored.payload, dumped.payload)) return true;
  const [left, right] = [stored, dumped].map(({ payload, metadata }) => {
    const readable = readPayload(payload, typeOf(metadata));
    return readable.kind === "json" ? comparedFormOf(withoutControls(readable.text)) : undefined;
  });
  return left !== undefined && left === right;
}
