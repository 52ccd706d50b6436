import type { FoundEntry, SearchHit, SearchOptions, SearchResult } from "../../client/search.ts";
import { isRetirement } from "../../core/corrections.ts";
import { defined } from "../../core/defined.ts";
import { causesMetadataName } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { periodForms, timeFieldOfSearch } from "../../core/period.ts";
import { readableLamport } from "../../core/json-lines/readable-line.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import { readText } from "../input.ts";
import { notify } from "../notices.ts";
import { count } from "../options.ts";
import { sayWhyNone } from "../scan-options.ts";
import { selectionOf, selectionOptions } from "../selection-options.ts";
import type { ReorderedHits, Searcher } from "../talk-first.ts";
import { briefCauses, escapeText, row, timeText } from "../text.ts";
import { embeddingOf } from "../vector-option.ts";

const grammar = {
  description: "find entries by words, fields and time",
  arguments: [["[WORDS...]", "a question, or words"]],
  options: {
    "--context <CTX>": "only this context, or those of a pattern such as 'agents/*'",
    "--prefix <PREFIX>": { help: "only contexts whose ids begin with this", conflicts: ["context"] },
    "--conversation <ID>": {
      help: "only this conversation: its id, any of its contexts, or the last part of its id",
      parse: checkedId,
    },
    "--user <ID>": { help: "only the conversations of this user", parse: checkedId },
    "--group-by <WHAT>": {
      help: "only the first hit of each conversation, with its user and title",
      choices: ["conversation"],
    },
    ...selectionOptions,
    "--during <PERIOD>": `only what was said or failed in conversations in ${periodForms}`,
    "-n, --limit <N>": { help: "at most this many hits", parse: count, default: limits.searchHitsDefault },
    "--around <N>": {
      help: `also up to ${limits.searchAroundMax} entries on each side of a hit`,
      parse: count,
    },
    "--newest": "only the newest entry of each key in a context",
    "--current": "mark the hits that were corrected, and put their current versions before them",
    "--no-near": "rank each entry by its own words alone, for unrelated entries such as notes",
    "--vector-file <FILE>": "the question's embedding, as a JSON list or base64 of int8; - is standard input",
    "--vector-model <NAME>": "the model that made that embedding",
    "--no-meaning": "rank by words alone on a server that has an embedding or rerank endpoint",
    "--page-token <TOKEN>": "continue an earlier search",
  },
  examples: `
Examples:
  converge-ledger search invoice 4711
  converge-ledger search '"invoice 4711"' --prefix users/ --around 1
  converge-ledger search refund --user customer-42 --group-by conversation
  converge-ledger search --by planner --since 2026-12-24T14:00 --until 2026-12-24T15:00
  converge-ledger search --where json.status=failed -n 50 --json

Any word may match, and a phrase in double quotes must. The best hits come first; without words, the newest.
Text columns, separated by tabs: CTX@SEQUENCE as why and prove take it, time, key, excerpt, any causes, and the conversation
unless CTX is its id. Neighbours are indented. With --group-by, a line with the conversation, its user and its title precedes the hit.
In a terminal, talk comes before the tool calls of coding agents, and an imported message has its own time.`,
} as const satisfies Grammar;

/** `search [WORDS...]`: finds entries. */
export const searchCommand = serverCommand(grammar, async (session, words, flags) => {
  const { client, signal } = session;
  const { listedPrefix } = await import("../../client/context-pattern.ts");
  const { conversation, user, groupBy, ...filters } = flags;
  const timeField = timeFieldOfSearch(flags.during, flags.timeField);
  const selected = await selectionOf(session, flags.context ?? "*", words.join(" "), {
    ...filters,
    ...defined({ timeField }),
  });
  const prefix = flags.prefix === undefined ? selected.prefix : await listedPrefix(session, flags.prefix);
  const { around, newest, current, near, vectorFile, vectorModel, meaning } = flags;
  const vector = vectorFile === undefined ? undefined : embeddingOf(await readText(session.io, vectorFile));
  const options = {
    ...selected,
    prefix,
    conversation,
    user,
    groupBy,
    around,
    newest,
    current,
    near,
    vector,
    vectorModel,
    meaning,
    signal,
  };
  let { limit: left, pageToken } = flags;
  const search: Searcher = (token = pageToken, limit) =>
    client.search({ ...options, pageToken: token, limit });
  const forPerson =
    session.io.stdout.isTerminal && !session.json ? await import("../talk-first.ts") : undefined;
  let page: (SearchResult & Partial<ReorderedHits>) | undefined;
  while (left > 0 && page?.nextPageToken !== "") {
    page =
      forPerson !== undefined && words.length > 0 && page === undefined
        ? await forPerson.searchTalkFirst(search, left)
        : await search(pageToken, Math.min(left, limits.searchHitsMax));
    const lines = await Array.fromAsync(page.hits, async (hit) =>
      session.json ? hitJson(hit) : hitLines(hit, options, await forPerson?.ownTimesOf(session, hit)),
    );
    await session.io.stdout.write(lines.join(""));
    left -= page.hits.length;
    pageToken = page.nextPageToken;
  }
  if (page === undefined) return;
  if (left === flags.limit) await sayWhyNone(session, options);
  const [first = ""] = words;
  if (words.length > 1 && first.endsWith("/*") && (flags.context ?? flags.prefix) === undefined)
    await notify(
      session,
      "pattern",
      escapeText(`${first} is taken as words; to search those contexts, give --context '${first}'`),
    );
  for (const gap of page.gaps) await notify(session, "incomplete", `incomplete: ${escapeText(gap)}`);
  if (page.hasSkipped === true) await notify(session, "next-page", "for more hits, raise -n");
  else if (pageToken !== "")
    await notify(session, "next-page", `for more hits, raise -n or add --page-token ${pageToken}`, {
      pageToken,
    });
});

function checkedId(id: string): string {
  if (id === "") throw new UsageError("the id is empty; give one, or leave the option out");
  return id;
}

/** Only a terminal has `ownTimesNs`. */
function hitLines(
  hit: SearchHit,
  { current: showsCorrections = false, groupBy }: SearchOptions,
  ownTimesNs: ReadonlyMap<FoundEntry, bigint> | undefined,
): string {
  const isTerminal = ownTimesNs !== undefined;
  const { conversation, user = "-", title = "-" } = hit;
  const hasHeading = groupBy !== undefined && conversation !== undefined;
  const heading = hasHeading ? row([conversation, user, title].map((text) => escapeText(text))) : "";
  const margin = hasHeading ? "  " : "";
  const line = (found: FoundEntry, indent: string, key = found.entry.key, marks: string[] = []): string =>
    row([
      `${margin}${indent}${escapeText(hit.context)}@${found.entry.sequence}`,
      timeText(ownTimesNs?.get(found) ?? found.entry.appendedAtNs),
      escapeText(isTerminal ? briefKey(key) : key),
      escapeText(found.excerpt),
      ...causesColumn(found.entry.metadata[causesMetadataName]),
      ...marks,
    ]);
  const beside = (entries: readonly FoundEntry[]): string => entries.map((each) => line(each, "  ")).join("");
  // The keys of frameworks, such as write::1f20, say nothing to a reader.
  const kinds = hit.steps && [...new Set(hit.steps.map((step) => step["step.kind"]))].join(",");
  const marks = hit.replacedBy
    ? [`${hit.retired ? "retired" : "replaced"}-by=${escapeText(hit.replacedBy)}`]
    : [];
  if (showsCorrections && isRetirement({ metadata: Object.entries(hit.entry.metadata) }))
    marks.push("correction=retires");
  if (!hasHeading && conversation !== undefined && conversation !== hit.context)
    marks.push(`conversation=${escapeText(conversation)}`);
  return `${heading}${beside(hit.before)}${line(hit, "", kinds, marks)}${beside(hit.after)}`;
}

/** Cuts a key of the LangGraph savers before its first id of a task or a checkpoint. */
function briefKey(key: string): string {
  return key.replace(/^((?:checkpoint|id|value|write):[^:]*?)(?:%3A|:)[\da-f]{8}-[\da-f-]{27}.*/, "$1…");
}

function causesColumn(stored: string | undefined): string[] {
  return stored === undefined ? [] : [`causes=${briefCauses(stored)}`];
}

/** The form of `GET /v1/search`. */
function hitJson(hit: SearchHit): string {
  const { context, conversation, title, user, score, steps, before, after } = hit;
  const mark = { replaced_by: hit.replacedBy, retired: hit.retired || undefined };
  const neighbours = before.length + after.length > 0 && {
    before: before.map(readable),
    after: after.map(readable),
  };
  const head = { context, conversation, title, user, score, steps, ...mark };
  return `${JSON.stringify({ ...head, ...readable(hit), ...neighbours })}\n`;
}

function readable({ entry, excerpt, shortened }: FoundEntry): object {
  return {
    excerpt,
    ...entry.toJSON(),
    lamport: readableLamport(entry.lamport),
    ...(shortened && { text: undefined, shortened }),
  };
}
