/**
 * One page of the list of conversations. It ends when it is full, after a second, or after a number of contexts.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { quote } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { refused } from "../core/reasons.ts";
import { formatPageToken, parsePageToken, positionOf, type RecentPosition } from "../core/recent-position.ts";
import {
  type ListConversationsRequest,
  type ListConversationsResponse,
  ListConversationsResponseSchema,
} from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { ContextInfo, LedgerApi, RecentPage } from "../ledger/ledger-api.ts";
import { checkListLimit } from "../ledger/request-checks.ts";
import { frameworks } from "./formats/formats.ts";
import { examineAll } from "./list-candidate.ts";
import { type ConversationCall, ScanReader, unansweredGaps } from "./scan-reader.ts";

type ListRequest = Omit<ListConversationsRequest, "$typeName">;

const sources = [...Object.keys(frameworks), "plain", "otel"];
/** Small contexts are read side by side, because each read may wait for a database or another node. */
const lanes = 8;
const smallBytes = 256 * 1024;
const contextsPerRead = 200;

/** Rejects with LedgerError. */
export async function listConversations(
  call: ConversationCall,
  request: ListRequest,
): Promise<ListConversationsResponse> {
  const { sinceNs, untilNs, byId } = request;
  const limit = checkedLimit(request);
  let position = parsePageToken(request.pageToken, "page_token");
  if (position === undefined && !byId && untilNs > 0n && untilNs <= limits.timeNsMax)
    position = { appendedAtNs: untilNs, contextId: "\0" };
  using reader = new ScanReader(call);
  const page = create(ListConversationsResponseSchema);
  const isInTime = ({ head }: ContextInfo): boolean =>
    head.appendedAtNs >= sinceNs && (untilNs === 0n || head.appendedAtNs < untilNs);
  const isFull = (): boolean =>
    page.conversations.length === limit ||
    page.examined >= limits.conversationsExaminedMax ||
    reader.slot.isSilent;
  do {
    const wanted = limit + page.examined;
    const { contexts, next, unanswered = [] } = await contextsAfter(call.ledger, request, position, wanted);
    for (const node of unanswered) reader.unanswered.add(node);
    const waiting = contexts.filter(isInTime);
    page.examined += contexts.length - waiting.length;
    do {
      const batch = takeBatch(waiting, limit - page.conversations.length);
      for (const { summary, gap } of await examineAll(reader, batch, request)) {
        if (summary !== undefined) page.conversations.push(summary);
        if (gap !== undefined) page.gaps.push(gap);
      }
      page.examined += batch.length;
      position = batch.map(positionOf).at(-1) ?? position;
    } while (waiting.length > 0 && !isFull());
    if (waiting.length === 0)
      position = !byId && next !== undefined && next.appendedAtNs < sinceNs ? undefined : next;
  } while (position !== undefined && !isFull());
  page.gaps.push(...unansweredGaps(reader));
  page.nextPageToken = formatPageToken(position);
  return page;
}

function checkedLimit({ limit, source }: ListRequest): number {
  checkListLimit(limit);
  if (source === "" || sources.includes(source)) return limit || limits.conversationsDefault;
  const value = source.slice(0, 64);
  const facts = { field: "source", value, remedy: `give one of ${sources.join(", ")}` };
  throw refused("PARAMETER_INVALID", `there is no source ${quote(value)}`, facts);
}

async function contextsAfter(
  ledger: LedgerApi,
  { prefix, byId }: ListRequest,
  position: RecentPosition | undefined,
  wanted: number,
): Promise<RecentPage> {
  const limit = Math.min(wanted, contextsPerRead);
  if (!byId) return await ledger.listRecent({ prefix, before: position, limit });
  const page = await ledger.list({ prefix, startAfter: position?.contextId ?? "", limit });
  const last = page.more ? page.contexts.at(-1) : undefined;
  return { ...page, next: last && positionOf(last) };
}

/** Removes up to `room` small contexts from the front, or one large context. */
function takeBatch(waiting: ContextInfo[], room: number): ContextInfo[] {
  const front = waiting.slice(0, Math.min(lanes, room));
  const large = front.findIndex(({ head }) => head.bytes > smallBytes);
  return waiting.splice(0, large === -1 ? front.length : Math.max(1, large));
}
