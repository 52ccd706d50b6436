/**
 * Search over plain HTTP.
 *
 * @module
 */

import { hex } from "../../../../core/hex.ts";
import { limits } from "../../../../core/limits.ts";
import { timeFieldOfSearch } from "../../../../core/period.ts";
import { readableLamport, timeText } from "../../../../core/json-lines/readable-line.ts";
import type { FoundEntry, Hit } from "../../../../answers/search/search-port.ts";
import { answersJson, entryJson, jsonHeaders } from "./answers.ts";
import { readBodyParameters } from "./body-parameters.ts";
import { flag, type QueryParameter, type QueryValues, upTo } from "./parameters.ts";
import type { Asked, Route } from "./route.ts";
import { readSelection, selectionParameters } from "./selection-parameters.ts";
import { readVector, vectorParameters, withShortVector } from "./vector-parameters.ts";
import { safeJson } from "../../../../core/utf8.ts";

const searchParameters: readonly QueryParameter[] = [
  ...selectionParameters,
  {
    name: "conversation",
    guesses: ["conversation_id", "thread", "thread_id", "session", "session_id"],
    description: "only this conversation: its id, any of its contexts, or the last part of its id",
  },
  { name: "user", guesses: ["user_id"], description: "only the conversations of this user" },
  {
    name: "group_by",
    schema: { type: "string", enum: ["conversation"] },
    guesses: ["group", "groupBy", "per"],
    description: "only the first hit of each conversation, with its title and user",
  },
  {
    name: "limit",
    schema: upTo(limits.searchHitsMax, limits.searchHitsDefault),
    guesses: ["n", "k", "top_k", "count", "size", "max"],
    description: "at most this many hits on a page",
  },
  {
    name: "around",
    schema: { type: "integer", minimum: 0, maximum: limits.searchAroundMax, default: 0 },
    description: "entries on each side of every hit",
  },
  { name: "newest", schema: flag, description: "true: only the newest entry of each key in a context" },
  {
    name: "current",
    schema: flag,
    description: "true: mark replaced hits, and bring their current versions",
  },
  { name: "near", schema: flag, description: "false: rank each entry without the words of its neighbours" },
  ...vectorParameters,
  {
    name: "page",
    guesses: ["page_token", "after", "cursor", "offset"],
    description: "the value that `next` has",
  },
];

const answers = answersJson("Hits", "The best hits first; without q and vector, the newest first.");

export const searchRoutes: readonly Route[] = [
  {
    method: "GET",
    template: "/v1/search",
    operation: "Search",
    name: "search",
    summary: "Find entries by words, fields and time",
    parameters: searchParameters,
    answers,
    answer: (asked) => search(asked, asked.query),
  },
  {
    method: "POST",
    template: "/v1/search",
    operation: "Search",
    name: "searchWithBody",
    summary: "Find entries, with the parameters of GET as the members of a JSON object",
    parameters: [],
    body: { "application/json": "Parameters" },
    answers,
    answer: async (asked) => search(asked, await readBodyParameters(asked, searchParameters)),
  },
];

async function search(asked: Asked, query: QueryValues): Promise<Response> {
  using account = asked.answers.open();
  const request = {
    selection: await readSelection(
      asked.ledger,
      query,
      timeFieldOfSearch(query.text("during"), query.text("time")),
    ),
    conversation: query.text("conversation"),
    user: query.text("user"),
    groupBy: query.text("group_by"),
    limit: query.number("limit") ?? 0,
    around: query.number("around") ?? 0,
    newest: query.text("newest") === "true",
    current: query.text("current") === "true",
    near: query.text("near") !== "false",
    vector: readVector(query),
    withoutMeaning: query.text("meaning") === "false",
    pageToken: query.text("page") ?? "",
    hold: account.add,
  };
  const { hits, gaps, nextPageToken } = await asked.searcher.search(
    asked.pass,
    request,
    asked.request.signal,
  );
  const kept = withShortVector(query.pairs, request.vector)
    .filter(([name]) => name !== "page")
    .map((pair): [string, string] => [...pair]);
  const rest = {
    complete: gaps.length === 0,
    gaps: gaps.length === 0 ? undefined : gaps,
    next:
      nextPageToken === ""
        ? undefined
        : `/v1/search?${new URLSearchParams([...kept, ["page", nextPageToken]]).toString()}`,
  };
  const lines = hits.map((hit) => `\n${hitJson(hit, request.around > 0)}`).join(",");
  const body = `{"hits":[${lines}${lines === "" ? "" : "\n"}],${membersOf(rest)}}\n`;
  return new Response(body, { headers: jsonHeaders() });
}

function hitJson(hit: Hit, hasNeighbours: boolean): string {
  const { contextId, conversation, title, user, found, score, steps, replacedBy, retired, before, after } =
    hit;
  const mark = { replaced_by: replacedBy, retired: retired || undefined };
  const list = (entries: readonly FoundEntry[]): string =>
    entries.map((each) => `{${foundMembers(each)}}`).join(",");
  const neighbours = hasNeighbours ? `,"before":[${list(before)}],"after":[${list(after)}]` : "";
  const head = { context: contextId, conversation, title, user, score, steps, ...mark };
  return `{${membersOf(head)},${foundMembers(found)}${neighbours}}`;
}

function foundMembers({ entry, stored, excerpt, isShortened }: FoundEntry): string {
  if (!isShortened) return `${membersOf({ excerpt })},${entryJson(stored).slice(1, -1)}`;
  const { sequence, appendedAtNs, key, id } = entry;
  const hash = hex(stored.contentHash);
  const [time, lamport] = [timeText(appendedAtNs), readableLamport(entry.lamport)];
  return membersOf({ excerpt, sequence, time, key, shortened: true, id, hash, lamport });
}

/** Returns the JSON of an object without its braces. */
function membersOf(value: object): string {
  return safeJson(value).slice(1, -1);
}
