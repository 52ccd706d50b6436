/**
 * Reads the feedback and the title of a conversation. Its contexts are no members, so steps, times and evidence do not depend on them.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import type { Caveat } from "../caveat.ts";
import type { Conversation, ConversationPort, ReadMember } from "../conversation.ts";
import { conversationSegmentOf } from "../formats/otel/pointers.ts";
import { spansWithId } from "../formats/otel/trace-parts.ts";
import { parseJson } from "../formats/values.ts";
import { unlessDenied } from "../members.ts";
import { authorMetadataName } from "../../core/entry.ts";
import { erasureKey, recordedErasure } from "../../core/erasure.ts";
import { limits } from "../../core/limits.ts";
import { voterOf } from "../../core/user-vote.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { feedbackContextsOf, feedbackKey, feedbackOwnerOf } from "./contexts.ts";
import { isEmpty, recordOf, type StoredFeedback } from "./record.ts";
import { newerTitle, newestTitleOf, type SetTitle } from "./titles.ts";

/** More than the server writes for the longest note. */
const payloadBytesMax = 40 * 1024;

const tooMuch: Caveat = {
  kind: "cut",
  text: `only ${limits.feedbackReadMax} items of its feedback were read`,
  affectsSums: false,
};

const unreachable: Caveat = {
  kind: "missing",
  text: "its feedback, if it has any, cannot be read: start the nodes that do not answer",
  affectsSums: false,
};

interface FeedbackOptions {
  readonly acceptsGaps: boolean;
  /** The owners of feedback among the members that a resume point leaves out. */
  readonly earlierOwnerIds?: readonly string[];
}

/** A trace's marker is a foreign entry. */
export function mayOwnFeedback({ role, foreign }: ReadMember): boolean {
  return role === "service" || (role === "trace" && foreign.length > 0);
}

/** Returns the contexts that may have the feedback of one half of a chat. */
function feedbackCandidatesOf(
  { id, source, members }: Conversation,
  earlierOwnerIds: readonly string[],
): string[] {
  const ownerIds = members.filter(mayOwnFeedback).map(({ contextId }) => contextId);
  return feedbackContextsOf(id, source === "otel", [...earlierOwnerIds, ...ownerIds]);
}

/**
 * Takes one half of a chat. Passes over the contexts that the caller may not read.
 * In a cluster other nodes may store the feedback. With `acceptsGaps` their absence is a caveat, and otherwise a failure.
 */
export async function withFeedback(
  port: ConversationPort,
  half: Conversation,
  { acceptsGaps, earlierOwnerIds = [] }: FeedbackOptions,
): Promise<Conversation> {
  const caveats = new Set(half.caveats);
  let all: StoredFeedback[] = [];
  let setTitle: SetTitle | undefined;
  for (const contextId of feedbackCandidatesOf(half, earlierOwnerIds)) {
    if (all.length > limits.feedbackReadMax) break;
    try {
      const items = (await unlessDenied(readAllFeedback(port, contextId))) ?? [];
      all = all.concat(withoutReplaced(items));
      setTitle = newerTitle(setTitle, newestTitleOf(items));
    } catch (error) {
      if (!acceptsGaps || !lacksNodes(error)) throw error;
      caveats.add(unreachable);
    }
  }
  all = all.concat(half.evaluations ?? []);
  if (all.length > limits.feedbackReadMax) caveats.add(tooMuch);
  const feedback = all.length > 0 && withoutOthers(half, all.slice(0, limits.feedbackReadMax));
  return { ...half, ...(feedback && { feedback }), ...(setTitle && { setTitle }), caveats: [...caveats] };
}

/** Tells whether a call has failed because the nodes of its context do not answer. */
export function lacksNodes(error: unknown): boolean {
  return (
    error instanceof LedgerError &&
    ["NO_HOME", "HOME_UNREACHABLE", "TOO_FEW_COPIES"].includes(error.facts.reason)
  );
}

/** Returns the items that are not erased, also replaced ones and titles. */
export async function readAllFeedback(port: ConversationPort, contextId: string): Promise<StoredFeedback[]> {
  let items: StoredFeedback[] = [];
  for await (const entry of port.entries(contextId, 0n, true)) {
    const { key, payload, metadata, sequence, appendedAtNs: timeNs } = entry;
    if (key === erasureKey) items = withoutErased(items, entry);
    if (key !== feedbackKey || payload.length > payloadBytesMax || items.length > limits.feedbackReadMax)
      continue;
    const author = metadata[authorMetadataName] ?? "";
    items.push({ ...recordOf(parseJson(payload)), contextId, sequence, timeNs, author });
  }
  return items;
}

/** An erasure is recorded before it is carried out. */
function withoutErased(items: StoredFeedback[], record: Entry): StoredFeedback[] {
  const metadata = Object.entries(record.metadata);
  const erasure = recordedErasure({ ...record, metadata, sequence: Number(record.sequence) });
  if (erasure === undefined) return items;
  return items.filter(({ sequence }) => sequence < erasure.from || sequence > erasure.to);
}

/** Returns the feedback that stands, of one context. The note beside a replaced thumb stays. */
export function withoutReplaced(items: readonly StoredFeedback[]): StoredFeedback[] {
  const voteOf = (item: StoredFeedback): string => JSON.stringify([voterOf(item), item.anchor, item.scoreId]);
  const lastOfId = new Map(items.map((item) => [item.scoreId, item]));
  const lastThumbs = new Map(
    items.filter(({ thumb }) => thumb !== undefined).map((item) => [voteOf(item), item]),
  );
  return items
    .filter((item) => item.scoreId === undefined || lastOfId.get(item.scoreId) === item)
    .map((item) => {
      const hasThumb = item.thumb !== "none" && lastThumbs.get(voteOf(item)) === item;
      return hasThumb ? item : { ...item, thumb: undefined };
    })
    .filter((item) => !isEmpty(item));
}

/** A shared trace also has feedback on the spans of other conversations. */
function withoutOthers({ id, spans = [] }: Conversation, items: StoredFeedback[]): StoredFeedback[] {
  const own = conversationSegmentOf(id);
  return items.filter(({ contextId, spanId }) => {
    const trace = feedbackOwnerOf(contextId) ?? contextId;
    if (spanId === undefined || trace === id) return true;
    return !spansWithId(spans, spanId).some(
      (span) => span.contextId === trace && (span.conversation ?? own) !== own,
    );
  });
}
