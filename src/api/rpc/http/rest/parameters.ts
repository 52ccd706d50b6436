/**
 * The query of the plain routes. One table says what is accepted, to the server and in `/v1/openapi.json`.
 *
 * @module
 */

import { refused } from "../../../../core/reasons.ts";
import { type LedgerError, quote } from "../../../../core/errors.ts";
import { meantBy, type Parameter } from "../query.ts";

/** What a value must be, in the words of JSON Schema. */
type ValueSchema =
  | { readonly type: "string"; readonly maxLength?: number; readonly enum?: readonly string[] }
  | {
      readonly type: "integer";
      readonly minimum: number;
      readonly maximum: number;
      readonly default?: number;
    };

export interface QueryParameter extends Parameter {
  /** Without it, the value is any text. */
  readonly schema?: ValueSchema;
  readonly description: string;
  /** True if it may be given several times. */
  readonly isList?: boolean;
  /** True if it stands for all names that continue with a dot, such as `json.role`. Each may be given several times. */
  readonly isFamily?: boolean;
}

export const flag: ValueSchema = { type: "string", enum: ["true", "false"] };

/** A whole number from 1. */
export function upTo(maximum: number, initial?: number): ValueSchema {
  return { type: "integer", minimum: 1, maximum, ...(initial !== undefined && { default: initial }) };
}

export const prefixParameter: QueryParameter = {
  name: "prefix",
  description: "only contexts whose ids begin with this",
};

/** Begins the names of metadata in a query. */
export const metadataPrefix = "meta.";

export type Pair = readonly [name: string, value: string];

export interface QueryValues {
  readonly text: (name: string) => string | undefined;
  readonly number: (name: string) => number | undefined;
  /** What was given as `meta.NAME=`. */
  readonly metadata: readonly Pair[];
  /** All parameters, in their order. */
  readonly pairs: readonly Pair[];
}

/** Reads the query of a URL. Throws INVALID_ARGUMENT for what is not in the table. */
export function readParameters(
  url: string,
  parameters: readonly QueryParameter[],
  takesMetadata = false,
): QueryValues {
  const pairs: Pair[] = [];
  const start = url.indexOf("?");
  const query = start === -1 ? "" : (url.slice(start + 1).split("#", 1)[0] ?? "");
  const hasFamilies = takesMetadata || parameters.some(({ isFamily }) => isFamily);
  for (const pair of query === "" ? [] : query.split("&")) {
    if (pair === "") continue;
    const end = pair.indexOf("=");
    const written = decoded(end === -1 ? pair : pair.slice(0, end), "the name of a parameter");
    // Generated clients write the members of an object so.
    const name = hasFamilies ? written.replace(/^(\w+)\[(.*)\]$/s, "$1.$2") : written;
    pairs.push([name, end === -1 ? "" : decoded(pair.slice(end + 1), name)]);
  }
  return checkParameters(pairs, parameters, takesMetadata);
}

/** Throws INVALID_ARGUMENT for a pair that is not in the table. */
export function checkParameters(
  pairs: readonly Pair[],
  parameters: readonly QueryParameter[],
  takesMetadata = false,
): QueryValues {
  const texts = new Map<string, string>();
  const metadata: Pair[] = [];
  for (const [name, value] of pairs) {
    const isMetadata = takesMetadata && name.startsWith(metadataPrefix);
    const parameter = parameters.find((known) =>
      known.isFamily === true ? name.startsWith(`${known.name}.`) : known.name === name,
    );
    if (parameter === undefined && !isMetadata) throw unknown(name, parameters, takesMetadata);
    if (texts.has(name) && parameter?.isList !== true && parameter?.isFamily !== true)
      throw wrongParameter(name, value, "is given twice", "give it once");
    if (parameter !== undefined) check(parameter, value);
    texts.set(name, value);
    if (isMetadata) metadata.push([name.slice(metadataPrefix.length), value]);
  }
  const text = (name: string): string | undefined => texts.get(name);
  const number = (name: string): number | undefined =>
    texts.has(name) ? Number(texts.get(name)) : undefined;
  return { text, number, metadata, pairs };
}

export function allValues({ pairs }: QueryValues, parameter: string): string[] {
  return pairs.flatMap(([name, value]) => (name === parameter ? value : []));
}

/** Returns the names that a parameter lists, with commas between them or by being repeated. */
export function listValues(query: QueryValues, parameter: string): string[] {
  return allValues(query, parameter).flatMap((value) => value.split(",").map((item) => item.trim()));
}

function check({ name, schema }: QueryParameter, value: string): void {
  if (schema?.type === "integer") {
    const { minimum, maximum } = schema;
    const number = /^\d{1,20}$/.test(value) ? Number(value) : Number.NaN;
    if (!(number >= minimum && number <= maximum))
      throw wrongParameter(
        name,
        value,
        "is not accepted",
        `give a whole number from ${minimum} to ${maximum}`,
      );
  } else if (schema?.enum !== undefined && !schema.enum.includes(value)) {
    throw wrongParameter(name, value, "is not accepted", `give ${schema.enum.join(" or ")}`);
  }
}

function decoded(text: string, name: string): string {
  try {
    return decodeURIComponent(text.replaceAll("+", " "));
  } catch {
    throw wrongParameter(name, text, "is not percent-encoded UTF-8", "encode it as encodeURIComponent does");
  }
}

function unknown(name: string, parameters: readonly QueryParameter[], takesMetadata: boolean): LedgerError {
  const isMetadata = takesMetadata && /^(?:meta|metadata|labels?|tags?)\b/i.test(name);
  const written = parameters.map((each) => (each.isFamily === true ? { name: `${each.name}.NAME` } : each));
  const meant = isMetadata ? { name: `${metadataPrefix}NAME=VALUE` } : meantBy(name, written);
  const names = [
    ...written.map((parameter) => parameter.name),
    ...(takesMetadata ? [`${metadataPrefix}NAME`] : []),
  ].join(", ");
  const known = names === "" ? "leave it out" : `use one of: ${names}`;
  return refused("PARAMETER_UNKNOWN", `there is no parameter ${quote(name)}`, {
    field: name.slice(0, 64),
    remedy: meant === undefined ? known : `use ${meant.name}`,
  });
}

export function wrongParameter(name: string, value: string, what: string, remedy: string): LedgerError {
  return refused("PARAMETER_INVALID", `${name}=${value.slice(0, 64)} ${what}`, {
    field: name,
    value: value.slice(0, 64),
    remedy,
  });
}

/** Types of bodies with an entry on each line. */
const types = String.raw`application/(?:x-ndjson|ndjson|jsonl|x-jsonlines)\b`;
const sent = new RegExp(`^${types}`, "i");
const accepted = new RegExp(String.raw`\b${types}`, "i");

export function sendsLines({ headers }: Request): boolean {
  return sent.test(headers.get("content-type") ?? "");
}

export function acceptsLines({ headers }: Request): boolean {
  return accepted.test(headers.get("accept") ?? "");
}

/** Returns the path of the same query with a token as `after`; undefined for the empty token. */
export function nextPathOf(path: string, query: QueryValues, token: string): string | undefined {
  const pairs = [...query.pairs.filter(([name]) => name !== "after"), ["after", token]];
  const parameters = pairs.map((pair) => pair.map(encodeURIComponent).join("="));
  return token === "" ? undefined : `${path}?${parameters.join("&")}`;
}
