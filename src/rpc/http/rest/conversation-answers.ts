import { readable, readableTranscript } from "../../../client/conversations.ts";
import { listConversations } from "../../../conversations/list.ts";
import { streamConversation } from "../../../conversations/scan-reader.ts";
import { listSenders } from "../../../conversations/senders/list-senders.ts";
import { parsePageToken } from "../../../core/recent-position.ts";
import { encodeUtf8, safeJson } from "../../../core/utf8.ts";
import type { ReadConversationResponse } from "../../../gen/converge/ledger/v1/conversations_pb.ts";
import { streamOf } from "../../large/in-pieces.ts";
import { listedPrefix } from "../context-pattern.ts";
import { jsonAnswer, jsonHeaders } from "./answers.ts";
import { wrongParameter } from "./parameters.ts";
import type { Asked } from "./routes.ts";
import { timeOf } from "./selection-parameters.ts";

export async function answerList({ query, ledger, scanCall }: Asked): Promise<Response> {
  const [user, pageToken] = [query.text("user"), query.text("after") ?? ""];
  if (user === "") throw wrongParameter("user", user, "is empty", "give a user's id, or leave it out");
  parsePageToken(pageToken, "after");
  // 0 would mean no bound.
  const boundOf = (name: string): bigint => {
    const ns = timeOf(query, name);
    return ns === undefined ? 0n : ns < 1n ? 1n : ns;
  };
  const { conversations, gaps, nextPageToken } = await listConversations(scanCall(), {
    prefix: await listedPrefix(ledger, query.text("prefix") ?? ""),
    user: user ?? "",
    source: query.text("source") ?? "",
    sinceNs: boundOf("since"),
    untilNs: boundOf("until"),
    failed: query.text("failed") === "true",
    during: query.text("during") ?? "",
    timeZone: query.text("time_zone") ?? "",
    waiting: query.text("waiting") === "true",
    sort: query.text("sort") ?? "",
    joinTwins: true,
    byId: query.text("order") === "id",
    limit: query.number("limit") ?? 0,
    pageToken,
  });
  const next = new URLSearchParams({ ...Object.fromEntries(query.pairs), after: nextPageToken });
  return jsonAnswer({
    conversations: readable(conversations),
    gaps,
    next: nextPageToken === "" ? undefined : `/v1/conversations?${next.toString()}`,
  });
}

export async function answerSenders({ query, ledger, scanCall }: Asked): Promise<Response> {
  const sinceNs = timeOf(query, "since") ?? 0n;
  const prefix = await listedPrefix(ledger, query.text("prefix") ?? "");
  return jsonAnswer(readable(await listSenders(scanCall(), { prefix, sinceNs })));
}

/** The conversation is read before the answer begins, so a failure has its status. */
export async function answerTranscript({ request, scanCall, contextId }: Asked): Promise<Response> {
  const responses = streamConversation(scanCall(), contextId);
  const { value: first } = await responses.next();
  const headers = jsonHeaders();
  if (request.method !== "HEAD" && first !== undefined)
    return new Response(streamOf(pieces(first, responses)), { headers });
  await responses.return();
  return new Response(null, { headers });
}

async function* pieces(
  first: ReadConversationResponse,
  rest: AsyncGenerator<ReadConversationResponse, void>,
): AsyncGenerator<Uint8Array, void> {
  try {
    // The messages are the last field.
    yield encodeUtf8(safeJson(readableTranscript([first])).slice(0, -"]}".length));
    for await (const { messages } of rest) yield encodeUtf8(`,${safeJson(readable(messages)).slice(1, -1)}`);
    yield encodeUtf8("]}\n");
  } finally {
    await rest.return();
  }
}
