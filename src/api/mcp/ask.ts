/**
 * Answers a question of `recall` with the server's search.
 *
 * @module
 */

import { listedPrefix, matchedPrefix } from "../../client/context-pattern.ts";
import type { SearchOptions, SearchResult } from "../../client/index.ts";
import { defined } from "../../core/defined.ts";
import { quote } from "../../core/errors.ts";
import { filterAdvice, parseFilter } from "../../core/filter-text.ts";
import { limits } from "../../core/limits.ts";
import { periodOfSelection, timeFieldOfSearch } from "../../core/period.ts";
import { parseTime, timeAdvice } from "../../core/time-text.ts";
import { fillPage } from "./fill-page.ts";
import { HitVersions, type VersionedHit } from "./hit-versions.ts";
import { noteField } from "./note-field.ts";
import { isNote } from "./notes.ts";
import { prefixesOf } from "./project.ts";
import { pageText, parsePage, parseShortPage, type ShortPage, shortPageText } from "./question-page.ts";
import { readingTurn } from "./reading-turns.ts";
import { isMostlyOfTranscripts, ShortAnswer } from "./short-answer.ts";
import { type Call, wrongArgument } from "./tool.ts";

/** The arguments of `recall` that a search takes. */
export interface Question {
  readonly query?: string | undefined;
  readonly words?: string | undefined;
  readonly context?: string | undefined;
  readonly prefix?: string | undefined;
  readonly project?: string | undefined;
  readonly detail?: string | undefined;
  readonly conversation?: string | undefined;
  readonly user?: string | undefined;
  readonly group_by?: string | undefined;
  readonly key?: string | undefined;
  readonly where?: string | undefined;
  readonly label?: readonly string[] | undefined;
  readonly during?: string | undefined;
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  readonly time_field?: string | undefined;
  readonly limit: number;
  readonly page?: string | undefined;
}

export async function ask(call: Call, question: Question): Promise<object> {
  using _ = await readingTurn(call);
  const options = await optionsOf(call, question);
  const versions = new HitVersions(call, options);
  const entriesMax = Math.min(question.limit, limits.searchHitsMax);
  const isRanked = options.text !== "";
  const shortPage = parseShortPage(question.page ?? "");
  if (shortPage !== undefined) return await answerShortly(call, question, options, shortPage);
  const mayBeShort =
    question.detail !== "all" && question.page === undefined && (isRanked || question.project !== undefined);
  if (mayBeShort && question.project !== undefined) return await answerShortly(call, question, options);
  let page = parsePage(question.page ?? "");
  /** The current version of the first hit that has no room. */
  let ahead: VersionedHit[] = [];
  for (let limit = entriesMax; ;) {
    const near = !page.isOfNotes && isRanked;
    const around = near ? 1 : 0;
    const result = await call.client.search({ ...options, near, around, limit, pageToken: page.token });
    const { hits, nextPageToken } = result;
    if (mayBeShort && isMostlyOfTranscripts(hits)) return await answerShortly(call, question, options);
    // The notes beside a note are about other things: they would spoil the ranking, and fill the answer.
    if (near && question.page === undefined && 2 * hits.filter(isNote).length > hits.length) {
      page = { ...page, isOfNotes: true };
      continue;
    }
    const groups = await versions.of(hits, around);
    const { entries, corrections, hitCount } = fillPage([...groups, ahead], {
      entriesMax,
      repeated: question,
      earlier: page.corrections,
    });
    const isCut = hitCount < hits.length;
    // If a current version fills the page, its hit begins the next one.
    const staysAtHit = isCut && hitCount === 0 && entries.length > 0;
    if (isCut && !staysAtHit && limit > 1) {
      // Only the server can make the token that continues after fewer hits.
      limit = Math.max(1, hitCount);
      ahead = groups[hitCount]?.slice(0, -1) ?? [];
      continue;
    }
    const token = staysAtHit ? page.token : nextPageToken;
    page = { ...page, token, corrections: isRanked ? [...page.corrections, ...corrections] : [] };
    const hasNext = staysAtHit || nextPageToken !== "";
    // Earlier pages had all these hits.
    if (entries.length === 0 && hits.length > 0 && !isCut && hasNext) continue;
    return {
      entries,
      ...(hasNext && { next: defined({ ...question, page: pageText(page) }) }),
      ...notesOf(result, versions.gaps),
    };
  }
}

async function answerShortly(
  call: Call,
  question: Question,
  options: SearchOptions,
  page: ShortPage = { token: "", skip: 0 },
): Promise<object> {
  const versions = new HitVersions(call, options);
  // A caller that gives neither argument may rely on every field of version 0.4.0.
  const form = question.detail === "brief" || question.project !== undefined ? "brief" : "short";
  const answer = new ShortAnswer(call, options, versions, question.limit, form);
  const { entries, next, result } = await answer.read(page);
  return {
    entries,
    ...(next && { next: defined({ ...question, page: shortPageText(next) }) }),
    ...notesOf(result, versions.gaps),
  };
}

async function optionsOf(call: Call, question: Question): Promise<SearchOptions> {
  const { query = "", words = "", context, conversation, user, group_by: groupBy, key } = question;
  if (groupBy !== undefined && groupBy !== "conversation")
    throw wrongArgument("group_by", `is ${quote(groupBy)}`, "give conversation, or leave it empty");
  if (question.detail !== undefined && !["brief", "all"].includes(question.detail))
    throw wrongArgument("detail", `is ${quote(question.detail)}`, "give brief or all, or leave it empty");
  if (context !== undefined && question.prefix !== undefined)
    throw wrongArgument("prefix", "is given together with context", "leave one of them empty");
  const prefix =
    context === undefined
      ? await listedPrefix(call, question.prefix ?? "")
      : await matchedPrefix(call, context);
  const required = (words.match(/[^\s"]+/g) ?? []).map((word) => `"${word}"`);
  return {
    context: prefix === undefined ? context : undefined,
    prefix,
    prefixes: await prefixesOf(call, question.project),
    conversation,
    user,
    groupBy,
    text: [...required, query].join(" ").trim(),
    key,
    where: filterOf(question.where),
    label: question.label,
    ...timesOf(question),
    signal: call.signal,
  };
}

function filterOf(where: string | undefined): SearchOptions["where"] {
  if (where === undefined) return undefined;
  const filter = parseFilter(where);
  if (filter === undefined) throw wrongArgument("where", `is ${quote(where)}`, `give ${filterAdvice}`);
  return { [filter.field.trim()]: { [filter.operator]: filter.value.trim() } };
}

function timesOf(question: Question): Pick<SearchOptions, "since" | "until" | "timeField"> {
  const { during } = question;
  const timeField = timeFieldOfSearch(during, question.time_field);
  const [since, until] = [timeOf("since", question.since), timeOf("until", question.until)];
  if (during === undefined) return { since, until, timeField };
  const { sinceNs, untilNs } = periodOfSelection(during, Date.now(), {
    fields: [],
    timeField,
    timeZone: undefined,
    hasSinceOrUntil: (since ?? until) !== undefined,
  });
  return { since: sinceNs, until: untilNs, timeField };
}

function timeOf(name: string, text: string | undefined): bigint | undefined {
  const time = text === undefined ? undefined : parseTime(text, Date.now());
  if (text !== undefined && time === undefined) throw wrongArgument(name, `is ${quote(text)}`, timeAdvice);
  return time;
}

function notesOf(result: SearchResult, versionGaps: ReadonlySet<string>): { note?: string } {
  const gaps = [...result.gaps, ...versionGaps];
  if (result.hits.length > 0 || result.nextPageToken !== "") return noteField(gaps);
  return noteField(gaps, "No entries match. Try other words or fewer filters, or see the tool contexts.");
}
