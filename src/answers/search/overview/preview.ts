/**
 * One line that says what was last written to a context.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { isOwnContext } from "../../../core/own-contexts.ts";
import { excerptOfPassages } from "../../../indexes/search/documents/excerpt.ts";
import { fieldValues } from "../../../indexes/search/documents/fields.ts";
import { beginningOf, gistPassages } from "../../../indexes/search/documents/gist.ts";
import { entryTextOf } from "../../../indexes/search/documents/passages.ts";
import { isSearchable } from "../../../indexes/search/documents/searchable.ts";
import { isPart } from "../../../core/split-values.ts";
import type { HitReader } from "../hit-reader.ts";

const lengthMax = 200;
/** The newest entry is read alone, because it usually has text. */
const readSizes = [1, 15] as const;
/** Payloads that one preview decodes. A larger entry is passed over. */
export const decodedBytesMax = 512 * 1024;

/** Returns the text of the newest entry that has any; else the newest key; else nothing. Rejects with LedgerError. */
export async function previewOf(reader: Pick<HitReader, "beside">, contextId: string): Promise<string> {
  let [before, room, state, key] = [0, decodedBytesMax, "", ""];
  for (const size of readSizes) {
    for (const { entry } of await reader.beside(contextId, before, "before", size)) {
      before = entry.sequence;
      if (!isSearchable(entry) || isPart(entry)) continue;
      key ||= entry.key;
      // The server's own records have hashes and keys of tokens, and nothing to read.
      if (isOwnContext(contextId)) return key;
      if (entry.payload.length > room) continue;
      room -= entry.payload.length;
      const { text, isState } = lineOf(entry);
      if (text !== "" && !isState) return text;
      state ||= text;
    }
    if (before <= 1) break;
  }
  return state || key;
}

/** `isState` is true for a graph's channels other than messages, which show only if no message is near. */
function lineOf(entry: Entry): { readonly text: string; readonly isState: boolean } {
  if (fieldValues(entry, "json.partsKey").length > 0) return { text: "", isState: false };
  const ofTrace = spanLine(entry) ?? traceListLine(entry);
  if (ofTrace !== undefined)
    return { text: beginningOf(ofTrace.replaceAll(/[\s\p{Cc}]+/gu, " "), lengthMax), isState: false };
  const entryText = entryTextOf(entry);
  const passages = gistPassages(entryText);
  return {
    text: excerptOfPassages(passages, undefined, lengthMax),
    isState: entryText.source?.isState === true && passages.every(({ message }) => message.id === ""),
  };
}

/** The root of a trace ends last, so it is usually the newest span. */
function spanLine(entry: Entry): string | undefined {
  const field = (name: string): string => fieldValues(entry, `span.${name}`)[0] ?? "";
  if (field("name") === "") return undefined;
  const durationMs = field("duration_ms") === "" ? undefined : Math.round(Number(field("duration_ms")));
  const duration =
    durationMs === undefined
      ? ""
      : durationMs < 1000
        ? `${durationMs} ms`
        : `${(durationMs / 1000).toFixed(1)} s`;
  const parts = [field("name"), field("status") === "error" ? "failed" : "", duration, field("service")];
  return parts.filter((part) => part !== "").join(" · ");
}

/** `api/otel/layout.ts` lists traces in the contexts of their services and conversations. */
function traceListLine(entry: Entry): string | undefined {
  const [traceId] = entry.key === "trace" ? fieldValues(entry, "json.traceId") : [];
  const isListed = traceId !== undefined && fieldValues(entry, "json.context")[0]?.endsWith(traceId) === true;
  return isListed ? `List of traces, the newest is ${traceId.slice(0, 8)}` : undefined;
}
