/**
 * JSON whose whole numbers may be larger than JavaScript can hold, such as ids and sequences of 64 bits.
 * [JSON.parse source text access](https://github.com/tc39/proposal-json-parse-with-source)
 *
 * @module
 */

/** What the types of JSON do not have yet. */
interface JsonWithSource {
  parse(
    text: string,
    revive: (this: object, name: string, value: unknown, context: { readonly source?: string }) => unknown,
  ): unknown;
  rawJSON(text: string): unknown;
  isRawJSON(value: unknown): value is { readonly rawJSON: string };
}

const json = JSON as unknown as JsonWithSource;

/** As JSON.parse, but whole numbers that would lose digits stay as they are written, also when they become JSON again. */
export function parseExactJson(text: string): unknown {
  // Most texts have none, and are parsed faster without looking at every value.
  // The first pattern is several times faster than the second.
  return /\d{16}/.test(text) && /[:[,\s]-?\d{16}/.test(text)
    ? reviveNumbers(text, exactNumberOf)
    : JSON.parse(text);
}

/** Tells if JSON may have a number that a double does not hold: one with many digits, or a large exponent. */
export function mayHaveLongNumbers(text: string): boolean {
  return /(?:^|[:[,\s])-?(?:\d{16}|(?:0\.0*)?[1-9](?:\.?\d){17}|\d[\d.]*[eE](?:\+?\d\d|-\d{3}))/.test(text);
}

/** As JSON.parse, but every number of which JavaScript would write other characters stays as it is written. */
export function parseWrittenNumbers(text: string): unknown {
  return reviveNumbers(text, (value, source) => (String(value) === source ? value : rawNumber(source)));
}

/** As JSON.parse, but each number is replaced by what `revive` makes of it and its characters. */
export function reviveNumbers(
  text: string,
  revive: (value: number, source: string, holder: object, name: string) => unknown,
): unknown {
  return json.parse(text, function (name, value, { source = "" }) {
    return typeof value === "number" ? revive(value, source, this, name) : value;
  });
}

/** Returns a value that becomes these characters in JSON. */
export function rawNumber(source: string): unknown {
  return json.rawJSON(source);
}

/** Returns how a number is written that one of these parsers has left as it was; undefined for all other values. */
export function digitsOf(value: unknown): string | undefined {
  // The look at the member is much faster than the test.
  const mayBeRaw = typeof value === "object" && value !== null && "rawJSON" in value;
  return mayBeRaw && json.isRawJSON(value) ? value.rawJSON : undefined;
}

/** Returns a number as {@link parseExactJson} does. */
export function exactNumberOf(value: number, source: string): unknown {
  if (Number.isSafeInteger(value) || !/^-?\d+$/.test(source)) return value;
  return Number.isFinite(value) && BigInt(source) === BigInt(value) ? value : rawNumber(source);
}
