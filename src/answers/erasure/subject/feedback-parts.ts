/**
 * The feedback that the erasure of a conversation takes.
 *
 * @module
 */

import { feedbackContextsOf, feedbackKey, feedbackOwnerOf } from "../../../readers/feedback/contexts.ts";
import { readAllFeedback } from "../../../readers/feedback/read.ts";
import type { StoredFeedback } from "../../../readers/feedback/record.ts";
import type { ConversationPort } from "../../../readers/conversation.ts";
import { contextsPerSet } from "../../../record/ledger/context-set.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import {
  contextsOf,
  type ContextState,
  hasContents,
  hasEntry,
  type Part,
  type Stay,
} from "../model/parts.ts";
import { rangesOf } from "../model/ranges.ts";
import type { Erasure, ErasurePort } from "../model/port.ts";
import { mayErase, mayRead, traceIn } from "../model/reads.ts";

/** Returns the feedback of those of the parts that can have any. It must be erased first, because only they lead to it. */
export async function feedbackPartsOf(
  port: ErasurePort,
  parts: readonly Part[],
  isTraced: boolean,
): Promise<Part[]> {
  const owned = parts
    .filter(({ role }) => ["main", "service", "trace"].includes(role))
    .flatMap((owner) => {
      const contextIds = feedbackContextsOf(owner.contextId, isTraced && owner.role === "main", []);
      return contextIds.flatMap((contextId) =>
        goesWithOwner(port, contextId, owner) ? [] : { contextId, owner },
      );
    });
  const states = await inLanes(owned, contextsPerSet, async ({ contextId }) =>
    (await isReadable(port, contextId)) ? await port.stateOf(contextId) : undefined,
  );
  const found: Part[] = [];
  for (const [at, { contextId, owner }] of owned.entries()) {
    const state = states[at];
    if (state !== undefined) found.push(...(await partsOf(port, contextId, state, owner)));
  }
  return found;
}

/** For a traced conversation that keeps other traces. Feedback on no single message may be about the erased ones. */
export async function feedbackOnTraces(
  port: ErasurePort,
  id: string,
  traces: readonly Part[],
): Promise<Part[]> {
  const erased = contextsOf(traces.filter(({ isErased }) => !isErased));
  const found = await feedbackPartsOf(port, traces, true);
  const isOnErased = ({ anchor }: StoredFeedback): boolean =>
    anchor === undefined || erased.has(anchor.context);
  for await (const [contextId, items] of erased.size === 0 ? [] : feedbackOnConversation(port, id))
    found.push(...partsWith(contextId, items.filter(isOnErased)));
  return found;
}

/** For a conversation id that other people keep. Feedback on no single message may be theirs too, so a notice names it. */
export async function feedbackOnTurns(
  { port, notices }: Erasure,
  id: string,
  parts: readonly Part[],
): Promise<Part[]> {
  const found = await feedbackPartsOf(port, parts, true);
  const byContext = Map.groupBy(parts, ({ contextId }) => contextId);
  const responseIds = new Set(parts.flatMap((part) => part.responseIds ?? []));
  const isOnErased = ({ anchor, responseId = "" }: StoredFeedback): boolean =>
    anchor === undefined
      ? responseIds.has(responseId)
      : (byContext.get(anchor.context) ?? []).some((part) => hasEntry(part, BigInt(anchor.sequence)));
  const isOnWhole = ({ anchor, responseId }: StoredFeedback): boolean => (anchor ?? responseId) === undefined;
  for await (const [contextId, items] of parts.length === 0 ? [] : feedbackOnConversation(port, id)) {
    found.push(...partsWith(contextId, items.filter(isOnErased)));
    if (items.some((item) => isOnWhole(item) && item.note !== undefined))
      notices.add(`notes on the whole of ${id} stay in ${contextId}, because other users have that id too`);
    if (items.some(({ title }) => title))
      notices.add(`the titles of ${id} stay in ${contextId}, because other users have that id too`);
  }
  return found;
}

async function* feedbackOnConversation(
  port: ErasurePort,
  id: string,
): AsyncGenerator<[string, StoredFeedback[]]> {
  for (const contextId of feedbackContextsOf(id, true, []))
    if (await isReadable(port, contextId)) yield [contextId, await feedbackIn(port, contextId)];
}

function feedbackIn(port: ErasurePort, contextId: string): Promise<StoredFeedback[]> {
  return port.read((outlines) => readAllFeedback(outlines, contextId));
}

function partsWith(contextId: string, items: readonly { readonly sequence: bigint }[]): Part[] {
  const ranges = rangesOf(items.map(({ sequence }) => sequence));
  return ranges.length === 0 ? [] : [{ contextId, role: "feedback", ranges }];
}

/** For a trace that is erased apart from the sessions that it names. Their feedback may be about it, or about other people's traces. */
export async function stayingFeedbackOf(port: ErasurePort, sessions: readonly string[]): Promise<Stay[]> {
  const why = "has feedback on a session of which one trace is erased; erase it if it is about that trace";
  const stays: Stay[] = [];
  for (const contextId of new Set(sessions.flatMap((id) => feedbackContextsOf(id, true, [])))) {
    const items = mayRead(port, contextId) ? await feedbackIn(port, contextId) : undefined;
    if (items ? items.length > 0 : await port.hasFeedback(contextId)) stays.push({ contextId, why });
  }
  return stays;
}

/** The server erases the feedback of a context that it erases whole, and asks for no further scope. */
function goesWithOwner(port: ErasurePort, contextId: string, owner: Part): boolean {
  const hasScopes = mayRead(port, contextId) && mayErase(port, contextId);
  return !hasScopes && owner.ranges === undefined && feedbackOwnerOf(contextId) === owner.contextId;
}

async function partsOf(
  port: ErasurePort,
  contextId: string,
  state: ContextState,
  owner: Part,
): Promise<Part[]> {
  if (owner.ranges !== undefined) {
    // Only the feedback on a span that stays is kept. That on the whole trace may be about any of its conversations.
    const { spans } = await traceIn(port, feedbackOwnerOf(contextId) ?? "");
    const staying = new Set<unknown>(
      spans.flatMap(({ id, sequence }) => (hasEntry(owner, sequence) ? [] : id)),
    );
    const items = (await feedbackIn(port, contextId)).filter(({ spanId }) => !staying.has(spanId));
    return partsWith(contextId, items);
  }
  if (await port.read((outlines) => hasOnlyFeedback(outlines, contextId)))
    return [{ contextId, role: "feedback", ...state }];
  const ranges = rangesOf(await port.sequencesOf(contextId, feedbackKey, state.size + 1n));
  return ranges.length === 0 ? [] : [{ contextId, role: "feedback", ranges }];
}

/** Adds a gap if the context has feedback that the caller may not read. */
async function isReadable(port: ErasurePort, contextId: string): Promise<boolean> {
  if (mayRead(port, contextId)) return true;
  if (await port.hasFeedback(contextId))
    port.gaps.add(
      `the feedback in ${contextId} stays, because this token may not read it; erase that context with another token`,
    );
  return false;
}

async function hasOnlyFeedback(outlines: ConversationPort, contextId: string): Promise<boolean> {
  for await (const entry of outlines.entries(contextId, 0n, true))
    if (entry.key !== feedbackKey && hasContents(entry)) return false;
  return true;
}
