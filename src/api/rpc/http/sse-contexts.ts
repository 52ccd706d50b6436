/**
 * Follows all contexts below a prefix as server-sent events: `GET /v1/watch`.
 *
 * @module
 */

import { toJson } from "@bufbuild/protobuf";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { EntrySchema } from "../../../gen/converge/context/v1/context_pb.ts";
import type { FollowEvent, FollowNews, FollowRequest } from "../../../record/ledger/order/follow-port.ts";
import { Bell } from "../bell.ts";
import { callCode, toConnectError } from "../connect-error.ts";
import { requireRoomFor } from "../contexts/follow-contexts.ts";
import { damagedEntry } from "../contexts/follow-messages.ts";
import { OpenCall } from "../fast/direct-calls.ts";
import { entryMessage } from "../messages.ts";
import { listedPrefix } from "./context-pattern.ts";
import { EventStream } from "./event-stream.ts";
import { type Parameter, readQuery, unescaped } from "./query.ts";
import { entryJson, problem } from "./rest/answers.ts";
import { eventText } from "./sse-events.ts";
import { endStream, eventStreamHeaders, isSet, retryField, retryStream, type SseParts } from "./sse.ts";

const parameters: readonly Parameter[] = [
  { name: "prefix", guesses: ["context", "context_id", "pattern"] },
  { name: "key" },
  {
    name: "after",
    aliases: ["cursor"],
    guesses: ["from", "since", "from_sequence", "resume_token", "only_new"],
  },
  // Where a page cannot set headers, its EventSource sends the id in the query.
  { name: "lastEventId", guesses: ["event_id"] },
  { name: "readable" },
  { name: "ticket" },
];

/** Never rejects. */
export async function followOverSse(parts: SseParts, request: Request): Promise<Response> {
  const { pass, metrics } = parts;
  const over = new AbortController();
  const room = new Bell();
  const release = (): void => {
    over.abort();
    room.ring();
    metrics.watcher("sse", -1);
  };
  metrics.watcher("sse", 1);
  const call = new OpenCall({
    pass,
    metrics,
    protocol: "sse",
    operation: "FollowContexts",
    release,
    tell: (error) => endStream(stream, error),
  });
  const gone = (): void => call.count("CANCELLED");
  const stream = new EventStream({ onRoom: () => room.ring(), onGone: gone });
  request.signal.addEventListener("abort", gone);
  const { slips, values } = readQuery(request.url, parameters);
  try {
    const value = (name: string): string => unescaped(name, (values.get(name) ?? "").replaceAll("+", " "));
    const textOf = eventTexts(isSet("readable", value("readable")));
    const prefix = await listedPrefix(pass.ledger, value("prefix"));
    const asked = { prefix, key: value("key"), heartbeatMs: parts.heartbeatMs, ...cursorOf(request, value) };
    const pages = pass.ledger.follow(asked, over.signal);
    // A refusal comes before the first event, and has a status of its own.
    const first = await pages.next();
    const comments = slips.map(({ text }) => `: ${text}\n\n`).join("");
    stream.write(encodeUtf8(retryField + comments + textOf(first.value ?? [])));
    const send = async (): Promise<void> => {
      for await (const events of pages) {
        requireRoomFor(events);
        stream.write(encodeUtf8(textOf(events)));
        while (stream.isFull && !over.signal.aborted) await room.heard();
      }
    };
    send().catch((error: unknown) => call.end(error));
  } catch (error) {
    const told = toConnectError(error);
    call.end(told);
    return retryStream(request, told) ?? problem(error);
  }
  const headers = { ...eventStreamHeaders, ...parts.slips.headers("/v1/watch", slips) };
  return new Response(stream.body, { headers });
}

/** What the client has seen last counts before what it asked for at first. */
function cursorOf(
  { headers }: Request,
  value: (name: string) => string,
): Pick<FollowRequest, "after" | "afterField"> {
  const lastEventId = headers.get("last-event-id") ?? "";
  if (lastEventId !== "") return { after: lastEventId, afterField: "Last-Event-ID" };
  const afterField = value("lastEventId") === "" ? "after" : "lastEventId";
  return { after: value(afterField), afterField };
}

/** Returns what writes the events of one stream, each with its cursor as its id. */
function eventTexts(isReadable: boolean): (events: readonly FollowEvent[]) => string {
  let lastCursor = "";
  return (events) => {
    let text = "";
    for (const { news, cursor } of events) {
      const isSignOfLife = news.kind === "heartbeat" && cursor === lastCursor;
      text += isSignOfLife ? ": heartbeat\n\n" : `id: ${cursor}\n${newsText(news, isReadable)}`;
      lastCursor = cursor;
    }
    return text;
  };
}

function newsText(news: FollowNews, isReadable: boolean): string {
  switch (news.kind) {
    case "entry": {
      const { contextId, entry } = news;
      try {
        const json = isReadable ? entryJson(entry) : JSON.stringify(toJson(EntrySchema, entryMessage(entry)));
        return eventText("entry", `{"contextId":${JSON.stringify(contextId)},"entry":${json}}`);
      } catch {
        return newsText(damagedEntry(contextId, entry.sequence), isReadable);
      }
    }
    case "reset":
      return eventText(
        "reset",
        JSON.stringify({ contextId: news.contextId, sequence: String(news.sequence) }),
      );
    case "failure": {
      const { contextId, error } = news;
      const data = {
        contextId,
        afterSequence: String(news.after),
        throughSequence: String(news.through),
        code: callCode(toConnectError(error)),
        reason: error.facts.reason,
        message: error.message,
      };
      return eventText("failure", JSON.stringify(data));
    }
    case "replay":
      return eventText("replay", JSON.stringify({ reason: news.reason, message: news.message }));
    case "caughtUp":
      return eventText("caught-up", "{}");
    case "erased": {
      const { contextId, after, through } = news;
      const erased = { contextId, afterSequence: String(after), throughSequence: String(through) };
      return eventText("cursor", JSON.stringify({ erased }));
    }
    case "heartbeat":
      return eventText("cursor", "{}");
  }
}
