/**
 * The causes and the effects of an entry over plain HTTP.
 *
 * @module
 */

import type { LinkedEntry } from "../../../../answers/causes/walk-port.ts";
import { readableMark } from "../../../../core/erasure.ts";
import { hex } from "../../../../core/hex.ts";
import { limits } from "../../../../core/limits.ts";
import { readableLamport, timeText } from "../../../../core/json-lines/readable-line.ts";
import { answersJson, jsonHeaders } from "./answers.ts";
import { flag, type QueryParameter, upTo } from "./parameters.ts";
import type { Asked, Route } from "./route.ts";
import { safeJson } from "../../../../core/utf8.ts";

const parameters: readonly QueryParameter[] = [
  {
    name: "depth",
    schema: upTo(limits.walkDepthMax, limits.walkDepthDefault),
    guesses: ["levels", "hops", "max_depth"],
    description: "at most this many links from the entry",
  },
  {
    name: "limit",
    schema: upTo(limits.walkEntriesMax, limits.walkEntriesDefault),
    guesses: ["n", "count", "size", "max"],
    description: "at most this many entries, with the first",
  },
  {
    name: "inferred",
    schema: flag,
    guesses: ["infer"],
    description: "true to also follow the links that are inferred from conversations, traces and recall",
  },
];

const answers = answersJson("Walk", "The entry, then the others by their distance from it.");

export const walkRoutes: readonly Route[] = [
  {
    method: "GET",
    template: "/v1/contexts/{context}/entries/{sequence}/why",
    operation: "WalkCauses",
    name: "readCauses",
    summary: "Read the causes of an entry, and their causes",
    parameters,
    answers,
    answer: (asked) => walk(asked, false),
  },
  {
    method: "GET",
    template: "/v1/contexts/{context}/entries/{sequence}/effects",
    operation: "WalkCauses",
    name: "readEffects",
    summary: "Read the entries that name an entry as a cause, and their effects",
    description: "Entries of contexts that the caller may not read are left out.",
    parameters,
    answers,
    answer: (asked) => walk(asked, true),
  },
];

async function walk(asked: Asked, effects: boolean): Promise<Response> {
  const { walker, pass, request, contextId, sequence, query } = asked;
  using account = asked.answers.open();
  const bounds = { depth: query.number("depth") ?? 0, limit: query.number("limit") ?? 0 };
  const { entries, gaps, depth, limit } = await walker.walk(
    pass,
    {
      contextId,
      sequence,
      effects,
      inferred: query.text("inferred") === "true",
      ...bounds,
      hold: account.add,
    },
    request.signal,
  );
  const lines = entries.map((entry) => safeJson(readableEntry(entry))).join(",\n");
  const rest = safeJson({ complete: gaps.length === 0, gaps, depth, limit });
  return new Response(`{"entries":[\n${lines}\n],${rest.slice(1)}\n`, { headers: jsonHeaders() });
}

function readableEntry(entry: LinkedEntry): object {
  const { contextId: context, sequence, state, depth, links, inferred, more, summary } = entry;
  return {
    context,
    sequence,
    state,
    depth,
    links,
    inferred: inferred.length > 0 ? inferred : undefined,
    more,
    key: summary?.key ?? "",
    time: summary && timeText(summary.messageTimeNs || summary.appendedAtNs),
    lamport: summary && readableLamport(summary.lamport),
    by: summary?.by ?? "",
    excerpt: summary?.excerpt ?? "",
    role: summary?.role,
    text: summary?.text,
    hash: hex(entry.contentHash),
    erased: summary?.erased && readableMark(summary.erased),
  };
}
