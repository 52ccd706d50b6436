/**
 * Reduces a plan to its spans and log records, with their pointers and feedback.
 *
 * @module
 */

import { partsKeyPrefix } from "../../../client/split-value.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { feedbackOwnerOf, isSessionFeedbackContext } from "../../../readers/feedback/contexts.ts";
import type { ConversationPort } from "../../../readers/conversation.ts";
import { pointedTrace } from "../../../readers/formats/otel/pointers.ts";
import { recordIn } from "../../../readers/formats/otel/telemetry-record.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import { hasContents, type Part, type Stay, wholeContextsOf } from "../model/parts.ts";
import { layoutsOf } from "./plan.ts";
import type { Plan } from "../model/chat.ts";
import type { ErasurePort } from "../model/port.ts";
import { rangesOf } from "../model/ranges.ts";

/** An application may also store its messages in the context that has the pointers. They stay, and so does their feedback. */
export async function withOnlyTraces(port: ErasurePort, plan: Plan): Promise<Plan> {
  const isTracing = ({ contextId, role }: Part): boolean =>
    role === "logs" || tracePrefixOf(contextId) !== undefined;
  if (!layoutsOf(plan.source).includes("otel") || (plan.source !== "otel" && !plan.parts.some(isTracing)))
    return { ...plan, parts: [] };
  const parts: Part[] = [];
  for (const part of plan.parts)
    if (isTracing(part) || part.role === "feedback" || part.isWithheld === true) parts.push(part);
    else if (["main", "service", "subagent"].includes(part.role))
      parts.push(...(await port.read((outlines) => tracingEntriesOf(outlines, part))));
  const whole = wholeContextsOf(parts);
  const isOnTraces = ({ contextId }: Part): boolean => {
    const ownerId = isSessionFeedbackContext(contextId) ? plan.id : (feedbackOwnerOf(contextId) ?? "");
    return tracePrefixOf(ownerId) !== undefined || whole.has(ownerId) || plan.keepsTraces === true;
  };
  return { ...plan, parts: parts.filter((part) => part.role !== "feedback" || isOnTraces(part)) };
}

/** The other stays are stored chats and items, which such an erasure is meant to leave. */
export function isAboutRecords({ contextId, usersEntries }: Stay): boolean {
  return tracePrefixOf(contextId) !== undefined || (usersEntries?.sequences.size ?? 0) > 0;
}

async function tracingEntriesOf(outlines: ConversationPort, part: Part): Promise<Part[]> {
  const { contextId } = part;
  const sequences: bigint[] = [];
  let hasOthers = false;
  for await (const entry of outlines.entries(contextId, 0n)) {
    const { key, payload, sequence } = entry;
    // The parts of a large value count as the entry that has its key.
    if (!hasContents(entry) || key.startsWith(partsKeyPrefix)) continue;
    if (pointedTrace(contextId, entry) !== undefined) sequences.push(sequence);
    else if (key !== "log") hasOthers = true;
    else if (recordIn(parseJson(payload)) !== undefined) sequences.push(sequence);
  }
  if (!hasOthers) return [part];
  return sequences.length === 0 ? [] : [{ contextId, role: "logs", ranges: rangesOf(sequences) }];
}
