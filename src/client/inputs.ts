/**
 * Reads what a model was given: for one answer, or for the flagged answers of a list.
 *
 * @module
 */

import type { MessageInitShape } from "@bufbuild/protobuf";
import type { Client } from "@connectrpc/connect";
import { defined } from "../core/defined.ts";
import { listFilters } from "../core/filters/tables.ts";
import { refused } from "../core/reasons.ts";
import type * as wire from "../gen/converge/ledger/v1/conversations_pb.ts";
import { type FlaggedAnswer, flaggedAnswerOf } from "./chat-request.ts";
import {
  conversationCalls,
  type FilterOptions,
  filterFields,
  type Readable,
  readable,
} from "./conversations.ts";
import { readFailure } from "./failure.ts";
import type { MessagePlace } from "./feedback.ts";
import type { SendCall } from "./call.ts";

export type ModelInput = Readable<wire.ModelInput>;

export interface InputOptions {
  /** The conversation's id. Only needed for a trace that several conversations share. */
  readonly conversation?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface FlaggedAnswersOptions extends FilterOptions<typeof listFilters> {
  /** Reads at most this many conversations; all unless given. */
  readonly limit?: number | undefined;
  /** Awaited after each conversation, with the number of those that were read so far. */
  readonly onProgress?: ((conversations: number) => unknown) | undefined;
  /** Takes each reason why answers may be lacking. Without it, such a reason ends the call with an error. */
  readonly onGap?: ((gap: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface InputCalls {
  /** Returns what the model was given for an answer of a transcript, or for the last answer of the conversation with this id. */
  input(answer: MessagePlace | string, options?: InputOptions): Promise<ModelInput>;
  /** Yields each answer with a thumb down or a note, or that `feedback`, `failed`, `error` or `finish` ask for, with its input. */
  flaggedAnswers(options?: FlaggedAnswersOptions): AsyncGenerator<FlaggedAnswer, void>;
}

type Service = Client<typeof wire.ConversationService>;
type Request = MessageInitShape<typeof wire.ReadInputsRequestSchema>;

const pageSize = 100;
const selectingFilters = ["feedback", "failed", "error", "finish"];
/** Failures of one conversation, after which the next can still be read. */
const ownFailures = new Set(["RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "PERMISSION_DENIED", "DATA_LOSS"]);

/** `url` is the address of the server, for links to its console. */
export function inputCalls(service: Service, call: SendCall, url: string): InputCalls {
  return {
    async input(answer, { conversation, signal } = {}) {
      const message =
        typeof answer === "string"
          ? undefined
          : { contextId: answer.context, sequence: BigInt(answer.sequence), index: answer.index };
      const contextId = conversation ?? (typeof answer === "string" ? answer : answer.context);
      const request = { contextId, ...defined({ message }) };
      const [input] = await Array.fromAsync(inputsOf(service, call, request, signal));
      if (input === undefined) throw new Error("the answer has no input");
      return input;
    },
    async *flaggedAnswers({ limit = Infinity, onProgress, onGap, ...options } = {}) {
      const isSelected = Object.entries(options).some(
        ([name, value]) => value && selectingFilters.includes(name),
      );
      // Only the order of ids misses no conversation that grows between two pages.
      const byId = options.byId ?? (limit === Infinity && !options.sort);
      const filters = { ...options, byId, ...(!isSelected && { feedback: "flagged" }) };
      const flaggedIn = filterFields(listFilters, filters);
      const lists = conversationCalls(service, call);
      let [pageToken, read] = ["", 0];
      do {
        const page = await lists.conversations({
          ...filters,
          pageToken,
          limit: Math.min(pageSize, limit - read),
        });
        for (const gap of page.gaps) (onGap ?? refuseGap)(gap);
        for (const { id } of page.conversations) {
          try {
            for await (const input of inputsOf(service, call, { contextId: id, flaggedIn }, options.signal))
              yield flaggedAnswerOf(input, url);
          } catch (error) {
            const { code, message } = readFailure(error);
            // NOT_FOUND: it was erased after the list was read.
            if (code !== "NOT_FOUND" && (onGap === undefined || !ownFailures.has(code))) throw error;
            if (code !== "NOT_FOUND") onGap?.(`${id} was left out: ${message}`);
          }
          read += 1;
          await onProgress?.(read);
        }
        pageToken = page.nextPageToken;
      } while (pageToken !== "" && read < limit);
    },
  };
}

function refuseGap(gap: string): never {
  const remedy = "retry later, or pass onGap to accept that";
  throw refused("SCAN_INCOMPLETE", `answers may be lacking: ${gap}`, { remedy });
}

/** The call is repeated only until its first response. */
async function* inputsOf(
  service: Service,
  call: SendCall,
  request: Request,
  signal: AbortSignal | undefined,
): AsyncGenerator<ModelInput, void> {
  const ended = new AbortController();
  // Edge runtimes have no AbortSignal.any.
  const abort = (): void => ended.abort(signal?.reason);
  signal?.throwIfAborted();
  signal?.addEventListener("abort", abort);
  const how = { signal: ended.signal };
  try {
    const { responses, first } = await call(signal, async (bounds) => {
      const opened = service.readInputs(request, { ...bounds, ...how })[Symbol.asyncIterator]();
      return { responses: opened, first: await opened.next() };
    });
    for (let next = first; next.done !== true; next = await responses.next())
      if (next.value.input !== undefined) yield readable(next.value.input);
  } finally {
    signal?.removeEventListener("abort", abort);
    ended.abort();
  }
}
