/**
 * `GET /v1/entries`, `GET /v1/latest` and `GET /v1/count`.
 *
 * @module
 */

import { limits } from "../../../../core/limits.ts";
import { delimiterNames } from "../../../../answers/scan/output/csv.ts";
import { answersJson } from "./answers.ts";
import { flag, type QueryParameter, upTo } from "./parameters.ts";
import type { Route } from "./route.ts";
import { selectionParameters } from "./selection-parameters.ts";

const allowGaps: QueryParameter = {
  name: "allow_gaps",
  schema: flag,
  description: "true: name damaged entries and nodes that do not answer, in place of failing",
};

const after: QueryParameter = {
  name: "after",
  guesses: ["cursor", "page_token"],
  description: "the value that `next` has",
};

const entriesParameters: readonly QueryParameter[] = [
  ...selectionParameters,
  {
    name: "format",
    schema: { type: "string", enum: ["jsonl", "csv"] },
    description: "JSON Lines, unless columns are given or Accept is text/csv",
  },
  {
    name: "columns",
    isList: true,
    guesses: ["column", "fields", "select"],
    description:
      "of CSV, with commas between them: context, sequence, time, payload, metadata, id, hash, or any field",
  },
  {
    name: "delimiter",
    schema: { type: "string", enum: delimiterNames },
    guesses: ["separator"],
    description: "between the cells of CSV",
  },
  { name: "keep_parts", schema: flag, description: "true: split values as they are stored, part by part" },
  allowGaps,
];

const countParameters: readonly QueryParameter[] = [
  ...selectionParameters,
  {
    name: "group_by",
    isList: true,
    guesses: ["group", "groupBy", "per"],
    description:
      "with commas between them: minute, hour, day, week, month, context, context:N for its first N segments, or any field",
  },
  {
    name: "sum",
    isList: true,
    guesses: ["sums"],
    description: "fields to add up, with commas between them",
  },
  { name: "median", isList: true, guesses: ["medians", "p50"], description: "fields whose median is wanted" },
  {
    name: "p95",
    isList: true,
    guesses: ["p95s", "percentile", "percentiles"],
    description: "fields whose 95th percentile is wanted",
  },
  {
    name: "top",
    schema: upTo(limits.countGroupsMax),
    guesses: ["limit"],
    description: "only so many groups: the highest by sort, by the first sum, or else by the count",
  },
  {
    name: "sort",
    guesses: ["order", "order_by", "sort_by"],
    description:
      "orders the groups, the highest first: count, a field, sum(FIELD), median(FIELD) or p95(FIELD)",
  },
  after,
  allowGaps,
];

const latestParameters: readonly QueryParameter[] = [
  ...selectionParameters.filter(({ name }) => name !== "step"),
  { name: "newest_first", schema: flag, description: "true: by time, not by context and sequence" },
  { name: "payloads", schema: flag, description: "false: leave the payloads out" },
  { name: "limit", schema: upTo(limits.latestEntriesMax, 100), description: "entries in a page" },
  after,
  allowGaps,
];

export const scanRoutes: readonly Route[] = [
  {
    method: "GET",
    template: "/v1/entries",
    operation: "ScanEntries",
    runsLong: true,
    name: "scanEntries",
    summary: "Read all selected entries of many contexts, oldest first",
    description:
      "An answer that fails midway ends with a line about the error, and its connection is broken off.",
    parameters: entriesParameters,
    answers: {
      200: {
        description: "application/x-ndjson with one Entry and its contextId a line, or text/csv.",
        content: { "*/*": undefined },
      },
    },
    answer: async (asked) => await (await import("./scan-answer.ts")).answerScan(asked),
  },
  {
    method: "GET",
    template: "/v1/latest",
    operation: "GetLatest",
    runsLong: true,
    name: "getLatest",
    summary: "Read the newest entry of each key, if it is selected",
    parameters: latestParameters,
    answers: answersJson("Latest", "A page of entries."),
    answer: async (asked) => await (await import("./scan-answer.ts")).answerLatest(asked),
  },
  {
    method: "GET",
    template: "/v1/count",
    operation: "CountEntries",
    runsLong: true,
    name: "countEntries",
    summary: "Count the selected entries and add up their fields, in groups",
    parameters: countParameters,
    answers: answersJson("Counts", "Counts and sums."),
    answer: async (asked) => await (await import("./scan-answer.ts")).answerCount(asked),
  },
];
