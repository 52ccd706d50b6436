/**
 * Appends the new lines of one transcript, as the entries that `import` makes of them and with its idempotency keys.
 *
 * @module
 */

import { readFailure } from "../../client/failure.ts";
import type { LedgerClient } from "../../client/ledger-client.ts";
import type { NewValue } from "../../client/split-value.ts";
import type { ShapeName } from "../../conversations/formats/import-shape.ts";
import { hex } from "../../core/hex.ts";
import { type Anchor, ContextIndex } from "../import/context-index.ts";
import { EntryMaker, type ImportedEntry } from "../import/entry-maker.ts";
import { withoutSecrets } from "../import/secrets.ts";
import { recognize } from "../import/shapes/recognize.ts";
import { describeSource } from "../import/source.ts";
import { StoredRecords } from "../import/stored-records.ts";
import { TranscriptFile } from "./transcript-file.ts";

/** The lines before `offset` are stored, and no later line is among the entries up to `anchor`. Both ends are checked before use. */
export interface Position {
  readonly offset: number;
  readonly digest: string;
  /** The number in the idempotency key of the last line. */
  readonly place: number;
  readonly anchor: Anchor | undefined;
}

export interface Storing {
  readonly client: LedgerClient;
  readonly signal: AbortSignal;
  readonly shape: ShapeName;
  readonly keepsSecrets: boolean;
  readonly isLate: () => boolean;
  /** Gets each new position, and undefined if the ledger does not have what a position says. */
  readonly save: (position: Position | undefined) => void;
}

const sliceBytes = 2 * 1024 * 1024;
const beginning: Position = { offset: 0, digest: "", place: 0, anchor: undefined };

/** Returns false if the time was up before the end of the file. */
export async function storeTranscript(storing: Storing, path: string, known?: Position): Promise<boolean> {
  using file = new TranscriptFile(path);
  const isValid = known !== undefined && known.digest === file.digestBefore(known.offset);
  try {
    return await storeFrom(storing, file, path, isValid ? known : beginning, false);
  } catch (error) {
    if (readFailure(error).reason !== "IDEMPOTENCY_KEY_REUSED") throw error;
    // An import at the same moment has stored a line with its secret, or an earlier version of the file has the place.
    return await storeFrom(storing, file, path, beginning, true);
  }
}

/**
 * Compares each slice of lines with as many entries, so that a position can follow it. From the first slice that differs, or
 * at once with `isUnordered`, a line may be anywhere in the rest of the context, and only the end of the file gets a position.
 */
async function storeFrom(
  storing: Storing,
  file: TranscriptFile,
  path: string,
  start: Position,
  isUnordered: boolean,
): Promise<boolean> {
  const { client, signal } = storing;
  const source = await describeSource(path, undefined);
  const recognized = await recognize(file.records(), source, storing.shape, async () => new Map());
  if (recognized === undefined) return true;
  const [draft] = recognized.shape((await file.slice(0, 1024)).records[0]?.json ?? "{}");
  // Without a context, the transcript has no turn yet.
  if (draft?.context === undefined) return true;
  const contextId = draft.prefix + draft.context;
  const maker = new EntryMaker(recognized.sourceId, {}, start.place);
  let { offset, place, anchor } = start;
  let rest: StoredRecords | undefined;
  do {
    const { records, end } = await file.slice(offset, sliceBytes);
    const entries = records
      .flatMap(({ json }) => [...recognized.shape(storing.keepsSecrets ? json : withoutSecrets(json))])
      .map((line) => maker.make({ ...line, context: draft.context }));
    let stored = rest;
    if (stored === undefined) {
      if (end === offset && offset > start.offset) return true;
      let index = new ContextIndex(contextId, "transcript", anchor);
      if (!(await index.readOn(client, signal, entries.length))) {
        storing.save(undefined);
        return await storeFrom(storing, file, path, beginning, isUnordered);
      }
      if (end === offset) return true;
      const inOrder = entries.length - newOnes(new StoredRecords(index), entries).length;
      if (isUnordered || inOrder < index.size) {
        index = new ContextIndex(contextId, "transcript", anchor);
        await index.readOn(client, signal);
        rest = new StoredRecords(index);
      }
      stored = rest ?? new StoredRecords(index);
      anchor = index.last;
    }
    const receipt = (await client.putBatch(contextId, newOnes(stored, entries), { signal })).at(-1);
    if (receipt !== undefined && receipt.sequence > (anchor?.sequence ?? 0n))
      anchor = { sequence: receipt.sequence, hash: hex(receipt.contentHash) };
    const isEnd = end === offset;
    offset = end;
    // Lines that the file has lost keep their places, and no place is above the sequence of its entry.
    place = isEnd ? Math.max(place, Number(anchor?.sequence ?? 0n)) : place + entries.length;
    if (rest === undefined || isEnd)
      storing.save({ offset, digest: file.digestBefore(offset), place, anchor });
    if (isEnd) return true;
  } while (rest !== undefined || !storing.isLate());
  return false;
}

function newOnes(stored: StoredRecords, entries: readonly ImportedEntry[]): NewValue[] {
  return entries.flatMap((entry) => {
    const verdict = stored.judge(entry);
    const { key, payload, metadata } = entry;
    return typeof verdict === "string"
      ? []
      : { key, payload, metadata, idempotencyKey: verdict.idempotencyKey };
  });
}
