/**
 * Fills one page with entries, with a bounded amount of reading.
 *
 * @module
 */

import type { LedgerEntry } from "../../client/index.ts";
import { partListType, partsKeyPrefix } from "../../client/split-value.ts";
import { limits } from "../../core/limits.ts";
import { typeName, utf8Of } from "../../core/readable-payload.ts";
import { SearchedText, spellingsOf } from "../../core/text-search.ts";
import { utf8Length } from "../../core/utf8.ts";
import { Page } from "./answer-size.ts";
import { linkedEntry } from "./effect-reader.ts";
import { readingTurn } from "./reading-turns.ts";
import { listedEntry, type ShownEntry } from "./shown-entry.ts";
import { type Call, wrongArgument } from "./tool.ts";

export interface Search {
  readonly context: string;
  readonly limit: number;
  readonly key?: string | undefined;
  readonly words?: string | undefined;
  /** With it the oldest entries come first, without it the newest. */
  readonly after?: number | undefined;
  readonly before?: number | undefined;
}

export interface Found {
  readonly entries: readonly ShownEntry[];
  /** The last entry that was shown or passed over. */
  readonly through: number | undefined;
  /** Why the scan ended. */
  readonly end: "complete" | "page full" | "read enough";
}

export async function scan(call: Call, search: Search): Promise<Found> {
  const words = (search.words?.match(/\S+/g) ?? []).map(spellingsOf);
  if (words.length > limits.mcpWordsMax)
    throw wrongArgument("words", `has ${words.length} words`, `give at most ${limits.mcpWordsMax}`);
  using _ = await readingTurn(call);
  const page = new Page<object>(search.limit, search);
  const entries: ShownEntry[] = [];
  let through: number | undefined;
  let [count, bytes] = [0, 0];
  for await (const entry of candidates(call, search)) {
    const focus = isHidden(entry) ? undefined : firstMatch(entry, words);
    if (focus !== undefined) {
      const shown = listedEntry(search.context, entry, focus);
      if (!page.add(shown)) return { entries, through, end: "page full" };
      entries.push({ linked: linkedEntry(entry), shown });
    }
    through = Number(entry.sequence);
    count += 1;
    bytes += entry.payload.length + entry.key.length + JSON.stringify(entry.metadata).length;
    if (count === limits.mcpScannedEntriesMax || bytes >= limits.mcpScannedBytesMax)
      return { entries, through, end: "read enough" };
  }
  return { entries, through, end: "complete" };
}

/** Begins with a small read, which is enough unless entries are passed over. */
async function* candidates({ client, signal }: Call, search: Search): AsyncGenerator<LedgerEntry> {
  const newestFirst = search.after === undefined;
  const range = {
    key: search.key ?? "",
    after: BigInt(search.after ?? 0),
    before: BigInt(search.before ?? 0),
  };
  for (let limit = search.limit + 1; ; limit = 500) {
    let count = 0;
    for await (const entry of client.get(search.context, { ...range, newestFirst, limit, signal })) {
      count += 1;
      range[newestFirst ? "before" : "after"] = entry.sequence;
      yield entry;
    }
    if (count < limit) return;
  }
}

function isHidden({ erased, key, metadata }: LedgerEntry): boolean {
  return erased !== undefined || (key.startsWith(partsKeyPrefix) && "part" in metadata);
}

/** Returns a byte of the payload shortly before the first of the words; undefined unless key and payload have them all. */
function firstMatch({ key, payload, metadata }: LedgerEntry, words: readonly string[][]): number | undefined {
  if (words.length === 0) return 0;
  const text = metadata[typeName] === partListType ? "" : (utf8Of(payload) ?? "");
  const [inText, inKey] = [new SearchedText(text), new SearchedText(key)];
  if (!words.every((spellings) => inKey.includes(spellings) || inText.includes(spellings))) return undefined;
  return utf8Length(text.slice(0, inText.placeOf(words.flat())));
}
