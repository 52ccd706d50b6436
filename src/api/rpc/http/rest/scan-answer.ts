import { countsJson, countsOf } from "../../../../core/counts.ts";
import { isAddedUpByServer } from "../../../../core/tally.ts";
import { encodeUtf8, safeJson, withoutControls } from "../../../../core/utf8.ts";
import { readableLine } from "../../../../core/json-lines/readable-line.ts";
import { latestEntries } from "../../../../answers/latest/latest.ts";
import { filtersForColumns } from "../../../../indexes/search/documents/step-fields.ts";
import { countEntries } from "../../../../answers/scan/count.ts";
import { delimiterNames } from "../../../../answers/scan/output/csv.ts";
import {
  csvFormat,
  type EntryFormat,
  jsonLinesFormat,
} from "../../../../answers/scan/output/entry-format.ts";
import { type ScanBatch, scanEntries } from "../../../../answers/scan/scan.ts";
import { callCode, toConnectError } from "../../connect-error.ts";
import { streamOf } from "../../large/in-pieces.ts";
import { jsonHeaders } from "./answers.ts";
import { listValues, nextPathOf, wrongParameter } from "./parameters.ts";
import type { Asked } from "./route.ts";
import { readSelection } from "./selection-parameters.ts";

/** Breaking an answer off discards what has not been sent. */
const lastLineMs = 100;
/** A count whose parts have nothing goes on for so long in one request. Proxies often wait 30 s. */
const wholeCountMs = 20_000;

/** Answers one page of the newest entries, with the path of the next. */
export async function answerLatest({ query, ledger, scanCall, path }: Asked): Promise<Response> {
  const withoutPayloads = query.text("payloads") === "false";
  const { entries, gaps, nextPageToken } = await latestEntries(scanCall(), {
    selection: await readSelection(ledger, query),
    among: [],
    newestFirst: query.text("newest_first") === "true",
    withoutPayloads,
    limit: query.number("limit") ?? 0,
    offset: 0,
    pageToken: query.text("after") ?? "",
    allowGaps: query.text("allow_gaps") === "true",
  });
  const next = nextPathOf(path, query, nextPageToken);
  const lines = entries.map(({ contextId, entry, contentHash }) =>
    readableLine(entry, contentHash, contextId, !withoutPayloads),
  );
  const body = `{"entries":[${lines.join(",")}],${safeJson({ gaps, next }).slice(1)}\n`;
  return new Response(body, { headers: jsonHeaders(next) });
}

/** Answers one part of a count, with the path of the next if it was cut. */
export async function answerCount({ query, ledger, scanCall, path }: Asked): Promise<Response> {
  const request = {
    selection: await readSelection(ledger, query),
    groupBy: listValues(query, "group_by"),
    sums: listValues(query, "sum"),
    medians: listValues(query, "median"),
    p95s: listValues(query, "p95"),
    top: query.number("top") ?? 0,
    sort: query.text("sort") ?? "",
    timeZone: query.text("time_zone") ?? "",
    allowGaps: query.text("allow_gaps") === "true",
    pageToken: query.text("after") ?? "",
  };
  const endMs = performance.now() + wholeCountMs;
  let page = await countEntries(scanCall(), request);
  while (page.nextPageToken !== "" && isAddedUpByServer(request) && performance.now() < endMs)
    page = await countEntries(scanCall(), { ...request, pageToken: page.nextPageToken });
  const { tally, gaps, notices, nextPageToken } = page;
  const next = nextPathOf(path, query, nextPageToken);
  const body = withoutControls(countsJson(countsOf(tally, request, notices), gaps, next));
  return new Response(`${body}\n`, { headers: jsonHeaders(next) });
}

/** Streams the selected entries. A failure before the first batch is answered with its status. */
export async function answerScan(asked: Asked): Promise<Response> {
  const { query, request, ledger, pass, scanCall } = asked;
  const format = formatOf(asked);
  const selection = await readSelection(ledger, query);
  const filters = [...selection.filters, ...filtersForColumns(listValues(query, "columns"))];
  const ended = new AbortController();
  const signal = AbortSignal.any([request.signal, ended.signal]);
  signal.throwIfAborted();
  signal.addEventListener(
    "abort",
    pass.whileValid((refusal) => ended.abort(refusal)),
  );
  const [keepParts, allowGaps] = [query.text("keep_parts") === "true", query.text("allow_gaps") === "true"];
  const scan = { selection: { ...selection, filters }, keepParts, allowGaps, resumeToken: "" };
  const batches = scanEntries(scanCall(signal), scan);
  const headers = {
    "content-type":
      format === jsonLinesFormat ? "application/x-ndjson" : "text/csv; charset=utf-8; header=present",
    "cache-control": "no-store",
    "x-accel-buffering": "no",
    "x-content-type-options": "nosniff",
  };
  const first = await batches.next().catch((error: unknown) => {
    ended.abort();
    throw error;
  });
  if (request.method !== "HEAD")
    return new Response(streamOf(pieces(first, batches, format, ended)), { headers });
  ended.abort();
  return new Response(null, { headers });
}

function formatOf({ query, request }: Asked): EntryFormat {
  const columns = listValues(query, "columns");
  const delimiter = delimiterNames.find((name) => name === query.text("delimiter"));
  const hasCsvOptions = columns.length > 0 || delimiter !== undefined;
  const wantsCsv = hasCsvOptions || /^text\/csv\b/i.test(request.headers.get("accept") ?? "");
  if ((query.text("format") ?? (wantsCsv ? "csv" : "jsonl")) === "jsonl") {
    if (!hasCsvOptions) return jsonLinesFormat;
    throw wrongParameter(
      "format",
      "jsonl",
      "has no columns or delimiter",
      "give format=csv, or leave them out",
    );
  }
  if (query.text("allow_gaps") !== "true") return csvFormat(columns, delimiter);
  throw wrongParameter(
    "allow_gaps",
    "true",
    "needs JSON Lines, because CSV has no place to name a gap",
    "give format=jsonl, or use converge-ledger dump",
  );
}

async function* pieces(
  first: IteratorResult<ScanBatch, void>,
  batches: AsyncIterator<ScanBatch, void>,
  format: EntryFormat,
  ended: AbortController,
): AsyncGenerator<Uint8Array, void> {
  try {
    let text = format.header;
    for (let next = first; next.done !== true; next = await batches.next()) {
      for (const gap of next.value.gaps) text += `${withoutControls(JSON.stringify({ gap }))}\n`;
      for (const entry of next.value.entries) text += format.line(entry);
      if (text !== "") yield encodeUtf8(text);
      text = "";
    }
  } catch (error) {
    yield encodeUtf8(failureLine(error, format));
    await Bun.sleep(lastLineMs);
    throw error;
  } finally {
    ended.abort();
  }
}

/** A proxy may hide that the connection was broken off. So the last line is unfinished, and parsers fail on it. */
function failureLine(error: unknown, format: EntryFormat): string {
  const told = toConnectError(error);
  const text = withoutControls(`the answer is incomplete: ${callCode(told)}: ${told.rawMessage}`);
  return format === jsonLinesFormat ? `{"error":${JSON.stringify(text)}` : `"${text.replaceAll('"', "'")}`;
}
