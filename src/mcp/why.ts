/**
 * Answers the tool `why` with as many of the nearest entries as an answer holds.
 *
 * @module
 */

import type { LinkedEntry } from "../client/index.ts";
import { limits } from "../core/limits.ts";
import { Page } from "./answer-size.ts";
import { readingTurn } from "./reading-turns.ts";
import { checkRef, firstRefs, refOf } from "./refs.ts";
import type { Call } from "./tool.ts";

export interface Walk {
  readonly ref: string;
  readonly effects: boolean;
  readonly named_only?: boolean;
  readonly depth: number;
  readonly limit: number;
}

/** Of the links of one entry, so that the first entry always fits. */
const linksBytesMax = 8000;

export async function why(
  call: Call,
  { ref, effects, named_only = false, depth, limit }: Walk,
): Promise<object> {
  checkRef("ref", ref);
  using _ = await readingTurn(call);
  const options = { effects, inferred: !named_only, depth, limit, signal: call.signal };
  const { entries, gaps } = await call.client.why(ref, options);
  const refs = entries.map(({ context, sequence }) => refOf(context, sequence));
  const notes = gaps.slice(0, 3).map((gap) => `Incomplete: ${gap.slice(0, 300).toWellFormed()}.`);
  const page = new Page<object>(limit, {});
  let hasAllLinks = true;
  for (const [at, entry] of entries.entries()) {
    // Links also name entries that do not fit, so that a model can continue there.
    const all = [...entry.links, ...(entry.inferred ?? [])].flatMap((position) => refs[position] ?? []);
    const links = firstRefs(all, linksBytesMax);
    const isCut = links.length < all.length;
    const inferred = links.splice(entry.links.length);
    hasAllLinks &&= !isCut;
    const shown = {
      ref: refs[at],
      ...contentsOf(entry),
      ...(links.length > 0 && { [effects ? "effects" : "causes"]: links }),
      ...(inferred.length > 0 && { [effects ? "inferred_effects" : "inferred_causes"]: inferred }),
      ...((entry.more || isCut) && { more: true }),
    };
    if (!page.add(shown)) break;
  }
  if (page.items.length < entries.length || !hasAllLinks)
    notes.unshift(
      `An answer has at most ${limits.mcpAnswerBytesMax} bytes: it shows the nearest ${page.items.length} of ${entries.length} entries. To continue, call again with the ref of a link.`,
    );
  const complete = notes.length === 0;
  if (!complete && effects) notes.push("recall with where cause=REF lists all direct effects of an entry.");
  if (complete && entries.length === 1 && entries[0]?.state === "stored")
    notes.push(effects ? "No entry that you may read names it as a cause." : "Its author named no causes.");
  return { entries: page.items, complete, depth, limit, ...(notes.length > 0 && { note: notes.join(" ") }) };
}

function contentsOf({ state, time, key, by, excerpt, role, text }: LinkedEntry): object {
  return {
    ...(state !== "stored" && { state }),
    ...(time !== undefined && { time: time.toISOString() }),
    ...(key !== "" && { key, text: text ?? excerpt }),
    ...(role !== undefined && { role }),
    ...(by !== "" && { by }),
  };
}
