/**
 * The evaluations that name an answer only by its response id. They are stored with the evaluator's service or trace.
 *
 * @module
 */

import { firstText } from "../../../core/json-values.ts";
import { limits } from "../../../core/limits.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { evaluationEvent, hasEvaluations } from "../../../readers/feedback/evaluations.ts";
import type { EntrySelection } from "../../../readers/formats/format.ts";
import { recordIn } from "../../../readers/formats/otel/telemetry-record.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import { unlessDenied } from "../../../readers/members.ts";
import { hasEntry, type Part } from "../model/parts.ts";
import { rangesOf } from "../model/ranges.ts";
import type { ErasurePort } from "../model/port.ts";
import type { Stays } from "./stays.ts";

interface Evaluation {
  readonly contextId: string;
  readonly sequence: bigint;
  readonly responseId: string;
}

const responseAttribute = "gen_ai.response.id";
/** Shorter ids repeat, such as Ollama's `chatcmpl-417`. */
export const uniqueIdLengthMin = 20;

/** Takes all other parts. Evaluations that are in doubt are named in `stays`. */
export async function planOutsideEvaluations(
  port: ErasurePort,
  planned: readonly Part[],
  stays: Stays,
): Promise<Part[]> {
  const plannedByContext = Map.groupBy(planned, ({ contextId }) => contextId);
  const found = new Map<string, Set<bigint>>();
  for (const { contextId, sequence, responseId } of await evaluationsOf(port, planned)) {
    if (plannedByContext.get(contextId)?.some((part) => hasEntry(part, sequence))) continue;
    if (responseId.length < uniqueIdLengthMin)
      await stays.addEntry("copy", contextId, "has evaluations that may be about its answers", { sequence });
    else found.getOrInsert(contextId, new Set()).add(sequence);
  }
  return Array.from(found, ([contextId, own]) => ({ contextId, role: "logs", ranges: rangesOf(own) }));
}

export async function evaluationsOf(
  port: ErasurePort,
  parts: readonly Pick<Part, "contextId" | "responseIds">[],
): Promise<Evaluation[]> {
  const found: Evaluation[][] = [];
  for (const [prefix, traces] of Map.groupBy(parts, ({ contextId }) => tracePrefixOf(contextId))) {
    const ids = new Set(traces.flatMap(({ responseIds = [] }) => responseIds));
    if (prefix === undefined || ids.size === 0) continue;
    for (const where of filtersFor(ids))
      found.push((await unlessDenied(scanEvaluations(port, { prefix, key: "log", where }, ids))) ?? []);
  }
  return found.flat();
}

/** Without the search index each scan reads all records, so their number does not grow with that of the ids. */
function filtersFor(responseIds: ReadonlySet<string>): Record<string, string[]>[] {
  if (responseIds.size <= limits.filterValuesMax)
    return [{ [`json.attributes.${responseAttribute}`]: [...responseIds] }];
  return [{ "json.eventName": [evaluationEvent] }, { "json.attributes.event.name": [evaluationEvent] }];
}

async function scanEvaluations(
  port: ErasurePort,
  selection: EntrySelection,
  responseIds: ReadonlySet<string>,
): Promise<Evaluation[]> {
  const found: Evaluation[] = [];
  for await (const { contextId, entry } of port.scan(selection)) {
    const responseId = firstText(recordIn(parseJson(entry.payload))?.attributes[responseAttribute]) ?? "";
    if (responseIds.has(responseId) && hasEvaluations(entry))
      found.push({ contextId, sequence: entry.sequence, responseId });
  }
  return found;
}
