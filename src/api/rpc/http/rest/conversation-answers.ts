import { readable } from "../../../../client/conversations.ts";
import { countConversations } from "../../../../answers/count/count-conversations.ts";
import { streamInputs } from "../../../../answers/inputs/stream-inputs.ts";
import { listConversations } from "../../../../answers/list.ts";
import { parseListToken } from "../../../../answers/list/page-token.ts";
import type { ListRequest } from "../../../../answers/list/question.ts";
import { streamInForm } from "../../../../answers/transcript/stream-conversation.ts";
import { listSenders } from "../../../../answers/senders/list-senders.ts";
import { listFilters } from "../../../../core/filters/tables.ts";
import { limits } from "../../../../core/limits.ts";
import { encodeUtf8 } from "../../../../core/utf8.ts";
import type { ConversationSummary, RowsBehind } from "../../../../gen/converge/ledger/v1/conversations_pb.ts";
import { streamOf } from "../../large/in-pieces.ts";
import { listedPrefix } from "../context-pattern.ts";
import { jsonAnswer, jsonHeaders } from "./answers.ts";
import { queriedFilters } from "./filter-parameters.ts";
import { wrongParameter } from "./parameters.ts";
import type { Asked } from "./route.ts";
import { timeOf } from "./selection-parameters.ts";
import { transcriptEnd } from "../../../../answers/transcript/response-forms.ts";

/** After this time, a list answers with the conversations that it has. */
const fillMs = 4000;

export async function answerList(asked: Asked): Promise<Response> {
  const request = await listRequestOf(asked);
  const conversations: ConversationSummary[] = [];
  const gaps = new Set<string>();
  const endMs = performance.now() + fillMs;
  let behind: RowsBehind | undefined;
  let { pageToken, limit } = request;
  do {
    const page = await listConversations(asked.scanCall(), { ...request, pageToken, limit });
    conversations.push(...page.conversations);
    for (const gap of page.gaps) gaps.add(gap);
    behind ??= page.behind;
    pageToken = page.nextPageToken;
    limit -= page.conversations.length;
  } while (pageToken !== "" && limit > 0 && gaps.size < limits.conversationsMax && performance.now() < endMs);
  const next = new URLSearchParams({ ...Object.fromEntries(asked.query.pairs), after: pageToken });
  return jsonAnswer({
    conversations: readable(conversations),
    gaps: [...gaps],
    behind: readable(behind),
    next: pageToken === "" ? undefined : `/v1/conversations?${next.toString()}`,
  });
}

export async function answerCounts(asked: Asked): Promise<Response> {
  return jsonAnswer(readable(await countConversations(asked.scanCall(), await listRequestOf(asked))));
}

async function listRequestOf({ query, ledger }: Asked): Promise<ListRequest> {
  const filters = queriedFilters(listFilters, query);
  const pageToken = query.text("after") ?? "";
  parseListToken(pageToken, filters.sort, "after");
  return {
    ...filters,
    prefix: await listedPrefix(ledger, filters.prefix),
    limit: query.number("limit") || limits.conversationsDefault,
    pageToken,
  };
}

export async function answerSenders({ query, ledger, scanCall }: Asked): Promise<Response> {
  const sinceNs = timeOf(query, "since") ?? 0n;
  const prefix = await listedPrefix(ledger, query.text("prefix") ?? "");
  return jsonAnswer(readable(await listSenders(scanCall(), { prefix, sinceNs })));
}

export async function answerInput({ query, scanCall, contextId }: Asked): Promise<Response> {
  const [sequence, index] = [query.text("sequence"), query.number("index")];
  if (sequence === undefined && index !== undefined)
    throw wrongParameter(
      "index",
      String(index),
      "is given without sequence",
      "add the sequence of the answer",
    );
  const message = sequence === undefined ? undefined : { contextId, sequence: BigInt(sequence), index };
  const request = { contextId: query.text("conversation") ?? contextId, message };
  const [response] = await Array.fromAsync(streamInputs(scanCall(), request));
  return jsonAnswer(readable(response?.input ?? {}));
}

/** The conversation is read before the answer begins, so a failure has its status. */
export async function answerTranscript({ request, scanCall, contextId }: Asked): Promise<Response> {
  const responses = streamInForm("json", scanCall(), contextId);
  const { value: first } = await responses.next();
  const headers = jsonHeaders();
  if (request.method !== "HEAD" && first !== undefined)
    return new Response(streamOf(pieces(first, responses)), { headers });
  await responses.return();
  return new Response(null, { headers });
}

async function* pieces(
  first: Uint8Array,
  rest: AsyncGenerator<Uint8Array, void>,
): AsyncGenerator<Uint8Array, void> {
  try {
    yield first;
    yield* rest;
    yield encodeUtf8(transcriptEnd);
  } finally {
    await rest.return();
  }
}
