/**
 * The tool `why`, which answers with as many of the nearest entries as an answer holds.
 *
 * @module
 */

import type { LinkedEntry } from "../../client/index.ts";
import { limits } from "../../core/limits.ts";
import { Page } from "./answer-size.ts";
import { readingTurn } from "./reading-turns.ts";
import { checkRef, firstRefs, refOf } from "./refs.ts";
import { dataNotice, reads, tool } from "./tool.ts";

/** Of the links of one entry, so that the first entry always fits. */
const linksBytesMax = 8000;
const bound = { type: "integer", maximum: 200 } as const;

export const whyTool = tool(
  {
    name: "why",
    description: `Trace an entry back to the entries that its author named as causes, and to theirs, across contexts: use it to explain a decision, or to check a claim before you rely on it. With effects, find instead all that was built on the entry: use that when a fact turns out to be wrong; erased effects, and what was built only on them, are not listed. The nearest entries come first, each with the beginning of its text; recall with context and sequence reads all of it. An entry with a state is erased, forbidden to you, missing, unavailable, or differs from the one that was named. If complete is false, the note says how to continue. Causes are what authors stated, not proof. In conversations and traces, inferred_causes and inferred_effects are links that nobody named: from a tool's result to its call and the user's request, and from a result of recall to what it found. ${dataNotice}`,
    annotations: reads,
    properties: {
      ref: { type: "string", description: "The ref of the entry: CONTEXT@SEQUENCE, such as memory@12." },
      effects: { type: "boolean", description: "True for what was built on it, false for what led to it." },
      named_only: { type: "boolean", description: "True to follow only the causes that authors named." },
      depth: { ...bound, default: 100, description: "Follow at most this many links from the entry." },
      limit: { ...bound, default: 50, description: "At most this many entries." },
    },
    required: ["ref"],
  },
  async ({ ref, effects, named_only, depth, limit }, call) => {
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
    return {
      entries: page.items,
      complete,
      depth,
      limit,
      ...(notes.length > 0 && { note: notes.join(" ") }),
    };
  },
);

function contentsOf({ state, time, key, by, excerpt, role, text }: LinkedEntry): object {
  return {
    ...(state !== "stored" && { state }),
    ...(time !== undefined && { time: time.toISOString() }),
    ...(key !== "" && { key, text: text ?? excerpt }),
    ...(role !== undefined && { role }),
    ...(by !== "" && { by }),
  };
}
