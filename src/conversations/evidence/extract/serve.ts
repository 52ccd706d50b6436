/**
 * SealExtract: the server reads a conversation, selects its extract, and signs the reading. It never signs a reading of a client.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { quote } from "../../../core/errors.ts";
import { refused } from "../../../core/reasons.ts";
import { checkContextId } from "../../../core/validate.ts";
import { type Entry, EntrySchema } from "../../../gen/converge/context/v1/context_pb.ts";
import {
  type SealExtractRequest,
  type SealExtractResponse,
  SealExtractResponseSchema,
} from "../../../gen/converge/ledger/v1/conversations_pb.ts";
import { noConversation } from "../../members.ts";
import { type ConversationCall, ScanReader } from "../../scan-reader.ts";
import { citedReading } from "../cite.ts";
import { checkFileLimit } from "../file.ts";
import { type Disclosed, erasuresOf } from "../open.ts";
import { pageVersion } from "../page.ts";
import { readDisclosed } from "../read-disclosed.ts";
import { formatReading } from "../reading-lines.ts";
import type { SealedTree } from "../reading.ts";
import { sealedTreeOf } from "./check-seal.ts";
import { selectExtract } from "./select.ts";

/** Characters of the reading in one response. */
const responseLength = 128 * 1024;

/** Yields the responses at the pace of the client. Throws LedgerError. */
export async function* streamExtract(
  call: ConversationCall,
  request: SealExtractRequest,
): AsyncGenerator<SealExtractResponse, void> {
  using reader = new ScanReader(call);
  let reading = await readingOf(call, reader, request);
  reader.release();
  reader.slot.hold("value", reading.length);
  const { note: seal, keys } = await call.ledger.integrity.sealExtract(reading);
  reader.slot.onEndWhileWaiting(() => (reading = ""));
  for (let at = 0; at < reading.length; at += responseLength) {
    reader.slot.waitForClient();
    yield create(SealExtractResponseSchema, { reading: reading.slice(at, at + responseLength) });
    await reader.slot.pause();
  }
  yield create(SealExtractResponseSchema, { seal, verifierKeys: [...keys] });
}

async function readingOf(
  { ledger }: ConversationCall,
  reader: ScanReader,
  { contextId: id, lastEntries, withhold, withEarlierWordings }: SealExtractRequest,
): Promise<string> {
  checkContextId(id);
  checkFileLimit("contexts", lastEntries.length);
  checkFileLimit("entries", withhold.length);
  const sizes = new Map([
    [id, 0],
    ...lastEntries.map(({ contextId, sequence }) => [contextId, Number(sequence)] as const),
  ]);
  const { all, grown } = await readSigned(reader, sizes);
  const options = { withEarlierWordings, pause: reader.options.pause };
  const whole = await readDisclosed(all, options);
  if (whole === undefined) throw noConversation(id);
  // A trace that is cut off before the span that names the conversation would vanish without a mark.
  const members = new Set(whole.reading.members.map(({ contextId }) => contextId));
  const [stranger] = new Set(sizes.keys()).difference(members);
  if (stranger !== undefined)
    throw refused(
      "PARAMETER_INVALID",
      `up to its last entry, ${quote(stranger)} is no part of ${quote(id)}`,
      {
        field: "last_entries",
        remedy: "name the last signed entry of each context of the conversation, and no other",
      },
    );
  const places = withhold.map(({ contextId, sequence }) => ({ contextId, sequence: Number(sequence) }));
  const selection = await selectExtract(all, whole, { ...options, withhold: places });
  const trees: SealedTree[] = [];
  for (const [contextId, entries] of selection.disclosed) {
    const size = sizes.get(contextId) ?? 0;
    const { root } = await ledger.integrity.treeHead({ kind: "context", contextId }, BigInt(size), "rfc6962");
    const sequences = new Set(Array.from({ length: size }, (_, at) => at + 1));
    trees.push(
      sealedTreeOf(
        size,
        root,
        sequences.difference(new Set(entries.map(({ sequence }) => Number(sequence)))),
      ),
    );
  }
  const omitted = [...members.difference(selection.disclosed)];
  const extract = {
    trees,
    omittedContexts: omitted.length,
    omittedEntries: omitted.reduce((sum, each) => sum + (sizes.get(each) ?? 0), 0),
  };
  // No signature in the file shows where an omitted context ends, so a client must not cut its messages off.
  const missing = [...whole.reading.missing, ...omitted.filter((each) => grown.has(each))];
  const cited = await citedReading(selection, selection.disclosed, options);
  return formatReading({ version: pageVersion, reading: { ...cited, missing, extract } });
}

/** Reads each context up to its signed size, as a complete file would have it. `grown` are those with later entries. */
async function readSigned(
  reader: ScanReader,
  sizes: ReadonlyMap<string, number>,
): Promise<{ all: Disclosed; grown: Set<string> }> {
  const all = new Map<string, Entry[]>();
  const grown = new Set<string>();
  let [count, bytes] = [0, 0];
  for (const [contextId, size] of sizes) {
    checkContextId(contextId);
    checkFileLimit("entries", (count += size));
    const entries: Entry[] = [];
    for await (const entry of reader.entries(contextId, 0n)) {
      if (entries.length === size) {
        grown.add(contextId);
        break;
      }
      entries.push(entry);
      await reader.options.hold(entry.payload.length);
      if ((bytes += entry.payload.length) > reader.options.bytes) throw tooLarge(reader.options.bytes);
    }
    if (size === 0 || entries.length < size)
      throw refused(
        "SEQUENCE_NOT_IN_TREE",
        `last_entries has no entry that the context ${quote(contextId)} has`,
        {
          field: "last_entries",
          value: size,
          remedy: "name the last signed entry of each context, also of the main one",
        },
      );
    all.set(contextId, withGaps(contextId, entries));
  }
  return { all, grown };
}

/** Gives erased entries the form that they have in a file. */
function withGaps(contextId: string, entries: readonly Entry[]): Entry[] {
  const erasures = erasuresOf(entries);
  return entries.map((entry, at) => {
    const { sequence, contentHash } = entry;
    const erasure = erasures[at];
    if (erasure !== undefined)
      return create(EntrySchema, { sequence, contentHash, appendedAtNs: erasure.lastAtNs, erased: {} });
    if (entry.erased === undefined) return entry;
    throw refused(
      "ENTRY_ERASED",
      `entry ${sequence} of ${quote(contextId)} was erased after the context was signed`,
      {
        remedy: "make the evidence again",
      },
    );
  });
}

function tooLarge(limit: number): Error {
  return refused(
    "CONVERSATION_TOO_LARGE",
    `this server makes extracts of conversations up to ${limit} bytes`,
    {
      limit,
      remedy: "give the server more memory, or make a complete file",
    },
  );
}
