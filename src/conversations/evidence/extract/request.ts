/**
 * Turns the signed contexts of a complete file into those of an extract, as the server selects it.
 *
 * @module
 */

import type { LedgerClient } from "../../../client/ledger-client.ts";
import { inBatches } from "../../../client/chain-reader.ts";
import type { Hasher } from "../../../core/hasher.ts";
import { formatEvidence, leafHash, parseEvidence } from "../../../proofs/tlog/evidence.ts";
import { formatTwoSteps, hasTwoSteps, parseTwoSteps } from "../../../proofs/tlog/two-steps.ts";
import type { Citation } from "../citation.ts";
import type { EntryLine } from "../file.ts";
import type { SignedContext } from "../open.ts";
import { pageVersion } from "../page.ts";
import { parseReading } from "../reading-lines.ts";
import type { Place, Reading } from "../reading.ts";

export interface ExtractOptions {
  readonly hasher: Hasher;
  readonly signal: AbortSignal;
  readonly withhold: readonly Place[];
  readonly withEarlierWordings: boolean;
}

export interface RequestedExtract {
  readonly contexts: readonly SignedContext[];
  readonly cited: Reading<Citation>;
  /** The text that is sealed. */
  readonly reading: string;
  readonly seal: string;
  /** Of the node that has sealed it. */
  readonly keys: readonly string[];
}

type Client = Pick<LedgerClient, "integrity" | "sealExtract">;

/** `signed` is by context, the main one first. */
export async function requestExtract(
  client: Client,
  signed: ReadonlyMap<string, SignedContext>,
  { hasher, signal, withhold, withEarlierWordings }: ExtractOptions,
): Promise<RequestedExtract> {
  const [id = ""] = signed.keys();
  const request = {
    contextId: id,
    lastEntries: Array.from(signed, ([contextId, { entries }]) => ({
      contextId,
      sequence: BigInt(entries.length),
    })),
    withhold: withhold.map(({ contextId, sequence }) => ({ contextId, sequence: BigInt(sequence) })),
    withEarlierWordings,
  };
  const { reading, seal, verifierKeys: keys } = await client.sealExtract(request, { signal });
  const parsed = parseReading(reading);
  if (parsed === undefined || parsed.version > pageVersion)
    throw new Error("this version cannot draw the server's extract; use the version of the server");
  const { members, extract } = parsed.reading;
  const contexts = await inBatches([...members.entries()], async ([at, { contextId }]) => {
    const context = signed.get(contextId);
    if (context === undefined)
      throw new Error("the server has sealed another conversation; nothing was written");
    const entries = [...context.entries];
    for (const [from, to] of extract?.trees[at]?.withheld ?? [])
      for (let index = from - 1; index < Math.min(to, entries.length); index += 1)
        entries[index] = withheldLine(entries[index] as EntryLine, hasher);
    const evidence = await evidenceOfDisclosed(
      client,
      { contextId, evidence: context.evidence, entries },
      signal,
    );
    return { ...context, evidence, entries };
  });
  return { contexts, cited: parsed.reading, reading, seal, keys };
}

function withheldLine(line: EntryLine, hasher: Hasher): EntryLine {
  return "record" in line ? { withheld: leafHash(line.record, hasher) } : line;
}

/**
 * The evidence of a context has the record of one entry, whose hash of the payload would confirm a guess. So a disclosed entry takes
 * its place, below the same signatures.
 */
async function evidenceOfDisclosed(
  { integrity }: Client,
  {
    contextId,
    evidence,
    entries,
  }: Pick<SignedContext, "evidence" | "entries"> & { readonly contextId: string },
  signal: AbortSignal,
): Promise<string> {
  const index = entries.findLastIndex((line) => "record" in line);
  const line = entries[index];
  if (line === undefined || !("record" in line))
    throw new Error("the server has withheld a whole context of the extract");
  const choice = { sequence: BigInt(index + 1), treeSize: BigInt(entries.length) };
  const hashes = (await integrity.proveInclusion(contextId, choice, { signal })).proof?.hashes ?? [];
  const file = parseEvidence(evidence);
  if (!hasTwoSteps(file.record)) return formatEvidence({ ...file, record: line.record, index, hashes });
  const steps = { ...parseTwoSteps(file.record), entryRecord: line.record, hashes };
  return formatEvidence({ ...file, record: formatTwoSteps(steps) });
}
