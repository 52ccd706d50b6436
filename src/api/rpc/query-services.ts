/**
 * The calls that read across contexts: searches, walks along causes, scans and conversations.
 *
 * @module
 */

import { create, type MessageInitShape } from "@bufbuild/protobuf";
import type { HandlerContext, ServiceImpl } from "@connectrpc/connect";
import type { Attributes } from "../../answers/attributes/attributes.ts";
import type { Catalog } from "../../indexes/catalog/catalog.ts";
import type { LinkState } from "../../answers/causes/walk-port.ts";
import type { Walker } from "../../answers/causes/walker.ts";
import { type ConversationCall, conversationCall } from "../../answers/conversation-call.ts";
import { decimalText } from "../../core/decimal.ts";
import { isAddedUpByServer, type Totals } from "../../core/tally.ts";
import { vectorFromBytes } from "../../core/vector.ts";
import type { LateRecordParts } from "../../record/erasure/late-record-parts.ts";
import { LinkState as LinkStateMessage } from "../../gen/converge/ledger/v1/causes_pb.ts";
import type { FeedbackCall } from "../../answers/feedback/service.ts";
import { EntrySchema } from "../../gen/converge/context/v1/context_pb.ts";
import type { ConversationService } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { FeedbackService } from "../../gen/converge/ledger/v1/feedback_pb.ts";
import type { LedgerService } from "../../gen/converge/ledger/v1/ledger_pb.ts";
import {
  type FoundEntrySchema,
  type ScannedEntry as ScannedEntryMessage,
  ScannedEntrySchema,
  type Totals as TotalsMessage,
  TotalsSchema,
} from "../../gen/converge/ledger/v1/search_pb.ts";
import type { Prices } from "../../readers/prices/prices.ts";
import type { UsageService } from "../../gen/converge/ledger/v1/usage_pb.ts";
import type { ScanPool } from "../../answers/scan/scan-pool.ts";
import type { ScannedEntry } from "../../answers/scan/scan.ts";
import type { FoundEntry } from "../../answers/search/search-port.ts";
import type { Searcher } from "../../answers/search/searcher.ts";
import type { ByteBudget } from "./byte-budget.ts";
import { passOf } from "./guard.ts";
import { entryMessage } from "./messages.ts";
import { filterOf, selectionOf } from "./selection-message.ts";

export interface QueryParts {
  readonly searcher: Searcher;
  readonly walker: Walker;
  readonly scans: ScanPool;
  readonly catalog?: Catalog | undefined;
  readonly prices: Prices;
  readonly attributes: Attributes;
  readonly answers: ByteBudget;
  /** To keep feedback on erased conversations out. */
  readonly unguarded: LateRecordParts;
}

type QueryMethod = "search" | "walkCauses" | "scanEntries" | "countEntries" | "getLatest";

/** Returns these methods of LedgerService. Scans end when `draining` fires; their clients resume elsewhere. */
export function queryMethods(
  parts: QueryParts,
  draining: AbortSignal,
): Pick<ServiceImpl<typeof LedgerService>, QueryMethod> {
  const { searcher, walker, answers } = parts;
  return {
    async search(message, context) {
      const { limit, around, newest, current, withoutMeaning, vector, vectorModel, pageToken } = message;
      const pass = passOf(context);
      using account = answers.of(pass.caller).open();
      const request = {
        selection: selectionOf(message.selection),
        limit,
        around,
        newest,
        current,
        near: !message.withoutNeighbours,
        vector: vector.length === 0 && vectorModel === "" ? undefined : vectorFromBytes(vectorModel, vector),
        withoutMeaning,
        messagesFirst: message.messagesFirst,
        conversation: message.conversation || undefined,
        user: message.user || undefined,
        groupBy: message.groupBy || undefined,
        prefixes: message.prefixes,
        pageToken,
        hold: account.add,
      };
      const { hits, gaps, nextPageToken } = await searcher.search(pass, request, context.signal);
      return {
        hits: hits.map(({ found, steps = [], before, after, ...hit }) => ({
          ...hit,
          found: foundMessage(found),
          steps: steps.map((fields) => ({ fields })),
          before: before.map(foundMessage),
          after: after.map(foundMessage),
        })),
        gaps: [...gaps],
        nextPageToken,
        current,
        namesConversations: true,
      };
    },

    async walkCauses({ contextId, sequence, effects, inferred, depth, limit }, context) {
      const pass = passOf(context);
      using account = answers.of(pass.caller).open();
      const request = {
        contextId,
        sequence: Number(sequence),
        effects,
        inferred,
        depth,
        limit,
        hold: account.add,
      };
      const result = await walker.walk(pass, request, context.signal);
      return {
        ...result,
        entries: result.entries.map(({ summary, ...entry }) => ({
          ...entry,
          ...summary,
          sequence: BigInt(entry.sequence),
          state: LinkStateMessage[entry.state.toUpperCase() as Uppercase<LinkState>],
          links: [...entry.links],
          inferred: [...entry.inferred],
        })),
        inferred,
        gaps: [...result.gaps],
      };
    },

    async *scanEntries(request, context) {
      const { scanEntries } = await import("../../answers/scan/scan.ts");
      const call = callOf(parts, context, AbortSignal.any([context.signal, draining]));
      for await (const { entries, gaps, resumeToken } of scanEntries(call, {
        ...request,
        selection: selectionOf(request.selection),
      }))
        yield { entries: entries.map(scannedMessage), gaps: [...gaps], resumeToken };
    },

    async countEntries(request, context) {
      const { countEntries } = await import("../../answers/scan/count.ts");
      const selection = selectionOf(request.selection);
      const { tally, gaps, notices, nextPageToken } = await countEntries(callOf(parts, context), {
        ...request,
        selection,
      });
      const groups = tally.groups().map(({ values, totals }) => ({
        values: values.map((text) => (text === null ? {} : { text })),
        totals: totalsMessage(totals),
      }));
      return {
        addedUp: isAddedUpByServer(request),
        totals: totalsMessage(tally.total),
        groups,
        gaps: [...gaps],
        notices: [...notices],
        nextPageToken,
      };
    },

    async getLatest(request, context) {
      const { latestEntries } = await import("../../answers/latest/latest.ts");
      const page = await latestEntries(callOf(parts, context), {
        ...request,
        selection: selectionOf(request.selection),
        among: request.among.map(filterOf),
      });
      return { ...page, entries: page.entries.map(scannedMessage) };
    },
  };
}

/** converge.ledger.v1.UsageService over the ledger of each caller. */
export function createUsageService(parts: QueryParts): ServiceImpl<typeof UsageService> {
  return {
    async getUsageReport(request, context) {
      const { getUsageReport } = await import("../../answers/usage/report.ts");
      return await getUsageReport(callOf(parts, context), request);
    },
  };
}

/** converge.ledger.v1.ConversationService over the ledger of each caller. The readers are loaded with the first call. */
export function createConversationService(parts: QueryParts): ServiceImpl<typeof ConversationService> {
  return {
    async listConversations(request, context) {
      const { listConversations } = await import("../../answers/list.ts");
      return await listConversations(callOf(parts, context), request);
    },

    async countConversations({ list, quick, choicesOnly }, context) {
      const { countConversations } = await import("../../answers/count/count-conversations.ts");
      return await countConversations(callOf(parts, context), list, { quick, choicesOnly });
    },

    async *readConversation({ contextId, view, stepRecord }, context) {
      const { streamConversation } = await import("../../answers/transcript/stream-conversation.ts");
      const isBinary = !/json/i.test(context.requestHeader.get("content-type") ?? "json");
      yield* streamConversation(callOf(parts, context), contextId, view, { isBinary, stepRecord });
    },

    async *readInputs(request, context) {
      const { streamInputs } = await import("../../answers/inputs/stream-inputs.ts");
      yield* streamInputs(callOf(parts, context), request);
    },

    async setTitle(request, context) {
      const { setTitle } = await import("../../answers/feedback/title.ts");
      return await setTitle(feedbackCallOf(parts, context), request);
    },

    async listHalves({ contextId }, context) {
      const { listHalves } = await import("../../answers/list-halves.ts");
      return await listHalves(callOf(parts, context), contextId);
    },

    async listSenders(request, context) {
      const { listSenders } = await import("../../answers/senders/list-senders.ts");
      return await listSenders(callOf(parts, context), request);
    },

    async *sealExtract(request, context) {
      const { streamExtract } = await import("../../answers/evidence/extract/serve.ts");
      yield* streamExtract(callOf(parts, context), request);
    },
  };
}

export function createFeedbackService(parts: QueryParts): ServiceImpl<typeof FeedbackService> {
  return {
    async addFeedback(request, context) {
      const { addFeedback } = await import("../../answers/feedback/service.ts");
      return { feedback: await addFeedback(feedbackCallOf(parts, context), request) };
    },

    async listFeedback({ conversationId }, context) {
      const { listFeedback } = await import("../../answers/feedback/service.ts");
      return { feedback: await listFeedback(callOf(parts, context), conversationId) };
    },
  };
}

function feedbackCallOf(parts: QueryParts, context: HandlerContext): FeedbackCall {
  return { ...callOf(parts, context), pass: passOf(context), unguarded: parts.unguarded };
}

function callOf(parts: QueryParts, context: HandlerContext, signal = context.signal): ConversationCall {
  return conversationCall(parts, passOf(context), signal);
}

function scannedMessage({ contextId, entry, contentHash, steps = [] }: ScannedEntry): ScannedEntryMessage {
  const { id, key, payload, appendedAtNs, lamport } = entry;
  const message = create(EntrySchema, {
    id,
    key,
    payload,
    sequence: BigInt(entry.sequence),
    appendedAtNs,
    lamport,
    contentHash,
  });
  message.metadata = Object.fromEntries(entry.metadata);
  return create(ScannedEntrySchema, {
    contextId,
    entry: message,
    steps: steps.map((fields) => ({ fields })),
  });
}

function totalsMessage({ count, sums, percentiles }: Totals): TotalsMessage {
  const { medians = [], p95s = [], error = 0 } = percentiles ?? {};
  const percentileMessage = (value: number | null): { value?: number } => (value === null ? {} : { value });
  return create(TotalsSchema, {
    count: BigInt(count),
    sums: sums.map(({ sum, values, skipped }) => ({
      sum: decimalText(sum),
      values: BigInt(values),
      skipped: BigInt(skipped),
    })),
    medians: medians.map(percentileMessage),
    p95s: p95s.map(percentileMessage),
    percentileError: error,
  });
}

function foundMessage({
  stored,
  excerpt,
  isShortened,
}: FoundEntry): MessageInitShape<typeof FoundEntrySchema> {
  return { entry: entryMessage(stored), excerpt, shortened: isShortened };
}
