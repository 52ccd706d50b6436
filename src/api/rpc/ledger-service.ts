import { refused } from "../../core/reasons.ts";
import { create, fromBinary } from "@bufbuild/protobuf";
import type { HandlerContext, ServiceImpl } from "@connectrpc/connect";
import { limits } from "../../core/limits.ts";
import { formatPageToken, parsePageToken } from "../../core/recent-position.ts";
import type { Metrics } from "../../core/metrics.ts";
import {
  type AppendBatchRequest,
  type AppendBatchResponse,
  AppendBatchResponseSchema,
  type AppendStreamRequest,
  type AppendStreamResponse,
  AppendStreamResponseSchema,
  type LedgerService,
  type LoadStreamRequest,
  LoadStreamRequestSchema,
} from "../../gen/converge/ledger/v1/ledger_pb.ts";
import type { FollowParts } from "./contexts/contexts-follower.ts";
import { ContextsWatched } from "./contexts/contexts-watched.ts";
import { followContexts } from "./contexts/follow-contexts.ts";
import { pageEncoderFor } from "./contexts/follow-messages.ts";
import { watchContexts } from "./contexts/watch-contexts.ts";
import { appendInput, contextInfoMessage, loadMessage, streamError, snapshotMessage } from "./messages.ts";
import { appendAll } from "./acknowledged.ts";
import { writeBatchAnswer } from "./fast/plain-answers.ts";
import { appendManyResponses } from "./append-many.ts";
import { protocolOf } from "./protocol-of.ts";
import { Bell } from "./bell.ts";
import { messageTooLong } from "./incoming/message-check.ts";
import { ledgerOf, passOf } from "./guard.ts";
import { queryMethods, type QueryParts } from "./query-services.ts";

/** converge.ledger.v1.LedgerService over the ledger of each caller; errors are LedgerErrors. Watches end when `draining` fires. */
export function createLedgerService(
  serviceParts: QueryParts & { readonly metrics: Metrics },
  draining: AbortSignal,
): ServiceImpl<typeof LedgerService> {
  const { metrics } = serviceParts;
  const watched = new ContextsWatched();
  const followParts = (context: HandlerContext): FollowParts => ({
    ledger: ledgerOf(context),
    watched,
    holder: passOf(context).caller,
  });
  return {
    ...queryMethods(serviceParts, draining),

    appendBatch,

    appendStream(requests, context) {
      refuseOverGrpcWeb(context, "AppendStream", "converge.ledger.v1.LedgerService/AppendBatch");
      return pipelined(requests, appendStreamBounds, (request) => streamAnswer(request, context));
    },

    appendMany(request, context) {
      const protocol = protocolOf(context.requestHeader);
      const parts = { ledger: ledgerOf(context), metrics, protocol, timeoutMs: context.timeoutMs() };
      return appendManyResponses(parts, request);
    },

    async *snapshotStream({ contextId }, context) {
      for await (const part of ledgerOf(context).snapshot(contextId)) yield snapshotMessage(part);
    },

    async loadStream(requests, context) {
      refuseOverGrpcWeb(context, "LoadStream", "converge.context.v1.ContextService/Load");
      const iterator = requests[Symbol.asyncIterator]();
      const first = await iterator.next();
      const options = first.done === true ? undefined : first.value.options;
      if (first.done === true || options === undefined)
        throw refused("OPTIONS_MISSING", "the first message has no options", { field: "options" });
      return loadMessage(await ledgerOf(context).load(options, chunksOf(first.value, iterator)));
    },

    async listContexts(request, context) {
      const { contexts, more, unanswered = [] } = await ledgerOf(context).list(request);
      return { contexts: contexts.map(contextInfoMessage), more, unanswered: [...unanswered] };
    },

    async listRecentContexts({ prefix, pageToken, limit }, context) {
      const range = { prefix, before: parsePageToken(pageToken, "page_token"), limit };
      const { contexts, next, unanswered = [] } = await ledgerOf(context).listRecent(range);
      return {
        contexts: contexts.map(contextInfoMessage),
        nextPageToken: formatPageToken(next),
        unanswered: [...unanswered],
      };
    },

    async getContext({ contextId }, context) {
      return { context: contextInfoMessage(await ledgerOf(context).describe(contextId)) };
    },

    followContexts: (request, context) =>
      followContexts(
        followParts(context),
        request,
        AbortSignal.any([context.signal, draining]),
        pageEncoderFor(context.requestHeader),
      ),

    watchContexts: (request, context) =>
      watchContexts(followParts(context), request, AbortSignal.any([context.signal, draining])),
  };
}

async function appendBatch(
  request: AppendBatchRequest | AppendStreamRequest,
  context: HandlerContext,
): Promise<AppendBatchResponse> {
  const appended = await appendAll(
    ledgerOf(context),
    request,
    request.entries.map(appendInput),
    context.timeoutMs(),
  );
  return fromBinary(AppendBatchResponseSchema, writeBatchAnswer(appended, 0));
}

const appendStreamBounds = {
  inFlightMax: limits.appendStreamInFlightMax,
  weightMax: limits.appendStreamEntriesMax,
  weigh: ({ entries }: AppendStreamRequest): number => entries.length,
};

/** Never rejects: the stream goes on after a request that is refused. */
async function streamAnswer(
  request: AppendStreamRequest,
  context: HandlerContext,
): Promise<AppendStreamResponse> {
  try {
    const value = await appendBatch(request, context);
    return create(AppendStreamResponseSchema, { result: { case: "appended", value } });
  } catch (error) {
    return streamError(error);
  }
}

async function* chunksOf(
  first: LoadStreamRequest,
  rest: AsyncIterator<LoadStreamRequest>,
): AsyncGenerator<Uint8Array> {
  yield checkChunk(first.chunk);
  for (let next = await rest.next(); next.done !== true; next = await rest.next()) {
    if (next.value.options !== undefined)
      throw refused("OPTIONS_REPEATED", "a later message has options", { field: "options" });
    yield checkChunk(next.value.chunk);
  }
}

function checkChunk(chunk: Uint8Array): Uint8Array {
  if (chunk.length <= limits.loadChunkBytesMax) return chunk;
  throw messageTooLong(LoadStreamRequestSchema, limits.loadChunkBytesMax, chunk.length);
}

function refuseOverGrpcWeb({ protocolName }: HandlerContext, method: string, instead: string): void {
  if (protocolName !== "grpc-web") return;
  throw refused(
    "STREAMING_OVER_GRPC_WEB",
    `${method} needs a streamed request, which gRPC-Web does not have`,
    { remedy: `use ${instead}, or gRPC or Connect` },
  );
}

/**
 * Starts `work` for every input as it arrives and yields the answers in the order of the inputs. While `inFlightMax`
 * inputs, or inputs of `weightMax` together, are under way or wait for the consumer, no further one is read. `work` must
 * not reject.
 */
export async function* pipelined<In, Out>(
  inputs: AsyncIterable<In>,
  bounds: { readonly inFlightMax: number; readonly weightMax: number; weigh(input: In): number },
  work: (input: In) => Promise<Out>,
): AsyncGenerator<Out> {
  const answers: { readonly answer: Promise<Out>; readonly weight: number }[] = [];
  let weight = 0;
  const isFull = (): boolean => answers.length >= bounds.inFlightMax || weight >= bounds.weightMax;
  let ended = false;
  const changed = new Bell();
  const roomMade = new Bell();
  let stopped = false;
  const read = async (): Promise<void> => {
    for await (const input of inputs) {
      const one = { answer: work(input), weight: bounds.weigh(input) };
      answers.push(one);
      weight += one.weight;
      changed.ring();
      while (isFull() && !stopped) await roomMade.heard();
      if (stopped) return;
    }
  };
  const end = (): void => {
    ended = true;
    changed.ring();
  };
  const reading = read();
  reading.then(end, end);
  try {
    while (!ended || answers.length > 0) {
      const next = answers.shift();
      if (next === undefined) {
        await changed.heard();
        continue;
      }
      weight -= next.weight;
      roomMade.ring();
      yield await next.answer;
    }
    // A failure of the inputs is told after the answers to those before it.
    await reading;
  } finally {
    stopped = true;
    roomMade.ring();
  }
}
