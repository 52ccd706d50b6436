/**
 * The traces, observations and scores in Langfuse's exports: rows of its tables, downloaded traces, and the answers of its API.
 *
 * @module
 */

import { parseExactJson } from "../../../core/exact-json.ts";
import { asList, asObject, type JsonObject, scalarText } from "../../../core/json-values.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { looseName } from "../tables/names.ts";

const observationType =
  /^(?:SPAN|EVENT|GENERATION|AGENT|TOOL|CHAIN|RETRIEVER|EVALUATOR|EMBEDDING|GUARDRAIL)$/;
const scoreType = /^(?:NUMERIC|BOOLEAN|CATEGORICAL|TEXT|CORRECTION)$/;
const scoreSource = /^(?:API|ANNOTATION|EVAL)$/;
/** A value may be JSON in Langfuse's database, again in its API, and again in a cell of CSV. */
const encodingsMax = 3;

/** A trace, an observation or a score. Names are given in camel case; exports to blob storage have them in snake case, and a spreadsheet may have words. */
export class Row {
  readonly #fields: JsonObject;
  #byLooseName: ReadonlyMap<string, unknown> | undefined;

  constructor(value: unknown) {
    this.#fields = asObject(value);
  }

  /** In lower case. */
  get type(): string {
    return looseName(this.text("type") ?? "");
  }

  get isObservation(): boolean {
    return (
      ["id", "traceId", "startTime"].every((name) => this.#has(name)) &&
      (observationType.test(this.text("type") ?? "") || this.type === "generation")
    );
  }

  get isTrace(): boolean {
    const has = (name: string): boolean => this.#has(name);
    const isOfLangfuse =
      ["htmlPath", "bookmarked", "public", "release", "projectId"].filter(has).length > 1 ||
      ["input", "output", "tags", "release"].every(has) ||
      new Row(asList(this.#raw("observations"))[0]).isObservation;
    return has("id") && has("timestamp") && (has("sessionId") || has("observations")) && isOfLangfuse;
  }

  get isScore(): boolean {
    return (
      ["id", "name", "timestamp"].every((name) => this.#has(name)) &&
      scoreType.test(this.text("dataType") ?? "") &&
      scoreSource.test(this.text("source") ?? "")
    );
  }

  /** Returns the first of the fields that is not empty. CSV has times, and formerly all texts, as JSON. */
  text(...names: readonly string[]): string | undefined {
    for (const name of names) {
      const written = scalarText(this.#raw(name) ?? "") ?? "";
      const text = written.startsWith('"') ? scalarText(parsedIfJson(written)) : written;
      if (text) return text;
    }
    return undefined;
  }

  /** Returns a field without its encodings as JSON; undefined if it is empty. */
  value(name: string): unknown {
    return decoded(this.#raw(name));
  }

  #has(name: string): boolean {
    return this.#raw(name) !== undefined;
  }

  #raw(name: string): unknown {
    if (name in this.#fields) return this.#fields[name];
    this.#byLooseName ??= new Map(
      Object.entries(this.#fields).map(([each, value]) => [
        each.replaceAll(/[ _]/g, "").toLowerCase(),
        value,
      ]),
    );
    return this.#byLooseName.get(name.toLowerCase());
  }
}

export function decoded(written: unknown): unknown {
  let value = written;
  for (let count = 0; count < encodingsMax && typeof value === "string"; count += 1)
    value = parsedIfJson(value);
  return value === "" || value === null ? undefined : value;
}

function parsedIfJson(text: string): unknown {
  return /^["[{]/.test(text) ? (unlessThrown(() => parseExactJson(text)) ?? text) : text;
}

/** A trace, observations, or a trace with its observations. */
export interface RowGroup {
  readonly trace: Row | undefined;
  readonly observations: readonly Row[];
}

/** Returns undefined for a record that is not of Langfuse, and no groups for an empty page. */
export function rowGroupsOf(json: string): RowGroup[] | undefined {
  const record = parseExactJson(json);
  const own = groupOf(record);
  if (own !== undefined) return [own];
  // A page of the API has `data`, and a session `traces`.
  const { data, traces } = asObject(record);
  const items = data ?? traces ?? record;
  if (!Array.isArray(items)) return undefined;
  const groups = items.map(groupOf);
  return groups.every((group) => group !== undefined) ? groups : undefined;
}

/** Returns undefined unless the record is a score, or a page of the API with scores. */
export function scoreRowsOf(json: string): Row[] | undefined {
  // This spares most other records a second parsing.
  if (!/"data(?:_t|T)ype"/.test(json)) return undefined;
  const record = parseExactJson(json);
  const items = asObject(record)["data"] ?? record;
  const rows = (Array.isArray(items) ? items : [record]).map((item) => new Row(item));
  return rows.length > 0 && rows.every(({ isScore }) => isScore) ? rows : undefined;
}

function groupOf(value: unknown): RowGroup | undefined {
  const row = new Row(value);
  if (row.isObservation) return { trace: undefined, observations: [row] };
  const inner = new Row(asObject(value)["trace"]);
  // The API's list of traces has only the ids of their observations.
  const observations = asList(row.value("observations") ?? inner.value("observations"))
    .map((each) => new Row(each))
    .filter(({ isObservation }) => isObservation);
  const hasObservations = observations.length > 0;
  const trace = [row, inner].find(
    (each) => each.isTrace || (hasObservations && each.text("timestamp") !== undefined),
  );
  return trace === undefined && !hasObservations ? undefined : { trace, observations };
}
