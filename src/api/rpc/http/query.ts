/**
 * The query of a plain route: what is asked for, also where it is spelled as in another place of the API, and what looks
 * like a slip. Parameters that are not known are ignored, as released clients send some; a slip is told, not refused.
 *
 * @module
 */

import { refused } from "../../../core/reasons.ts";
import type { Log } from "../../../core/log.ts";
import { isMisspelling } from "../../../core/spelling.ts";
import { throttle } from "../../../core/throttle.ts";

/** A parameter that a route reads. */
export interface Parameter {
  readonly name: string;
  /** Other names for the same. Case, `-` and `_` make no difference in any of them. */
  readonly aliases?: readonly string[];
  /** Names of which nobody can be sure that they mean the same. */
  readonly guesses?: readonly string[];
  /** What to write instead, where it is not the name. */
  readonly advice?: string;
}

interface Query {
  /** What was given, as it came, by the names of the parameters. */
  readonly values: ReadonlyMap<string, string>;
  /** Names that are not known but look like one. */
  readonly slips: readonly Slip[];
}

interface Slip {
  /** The parameter that was probably meant. */
  readonly meant: string;
  /** A sentence for the caller, in printable ASCII. */
  readonly text: string;
}

const slipsMax = 4;

/** Reads the query of a URL. Of a parameter that is given twice the first counts, and its own name before others. */
export function readQuery(url: string, parameters: readonly Parameter[]): Query {
  const values = new Map<string, string>();
  const others = new Map<string, string>();
  const slips: Slip[] = [];
  const start = url.indexOf("?");
  const pairs = start === -1 ? [] : (url.slice(start + 1).split("#", 1)[0] ?? "").split("&");
  for (const pair of pairs) {
    const [given = "", ...rest] = pair.split("=");
    const value = rest.join("=");
    const plain = plainName(given);
    const exact = parameters.find(({ name }) => name === given);
    const known = exact ?? parameters.find((parameter) => namesOf(parameter).includes(plain));
    if (known === undefined) {
      const meant = meantBy(given, parameters);
      if (meant !== undefined && slips.length < slipsMax) slips.push(slip(given, meant));
      continue;
    }
    const into = exact === undefined ? others : values;
    if (!into.has(known.name)) into.set(known.name, value);
  }
  return { values: new Map([...others, ...values]), slips };
}

/** Returns the parameter that was probably meant by a name that is not known. */
export function meantBy<P extends Parameter>(given: string, parameters: readonly P[]): P | undefined {
  const plain = plainName(given);
  return parameters.find((parameter) => isSlipOf(plain, parameter));
}

function plainName(name: string): string {
  return name
    .replace(/%(?:2d|5f)|[-_]/gi, "")
    .slice(0, 64)
    .toLowerCase();
}

function namesOf({ name, aliases = [] }: Parameter): string[] {
  return [name, ...aliases].map(plainName);
}

function isSlipOf(plain: string, parameter: Parameter): boolean {
  if ((parameter.guesses ?? []).some((guess) => plainName(guess) === plain)) return true;
  return namesOf(parameter).some((name) => isMisspelling(plain, name));
}

function slip(given: string, { name, advice = `did you mean ${name}?` }: Parameter): Slip {
  const shown = given.replace(/[^\w.%-]/g, "").slice(0, 32);
  return { meant: name, text: `the parameter ${shown} is not known here and was ignored; ${advice}` };
}

/** Decodes strictly: URLSearchParams would put U+FFFD in place of what is not UTF-8. */
export function unescaped(field: string, text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw refused("INVALID_UTF8", `${field} is not percent-encoded UTF-8`, {
      field,
      value: text.slice(0, 64),
      remedy: "encode it as encodeURIComponent does",
    });
  }
}

/** How often the log says the same. */
const logMs = 60_000;

/** Tells people of parameters that look like slips: in a header of the answer, and in the log once a minute for each route. */
export class SlipReports {
  readonly #log: Log | undefined;
  readonly #isDue = throttle(logMs);

  constructor(log: Log | undefined) {
    this.#log = log;
  }

  /** Returns the headers for the answer; `route` is the path without what clients choose in it. */
  headers(route: string, slips: readonly Slip[]): Record<string, string> {
    const [first] = slips;
    if (first === undefined) return {};
    if (this.#isDue(performance.now(), route))
      this.#log?.warn("a client sends a parameter that is not known", { route, meant: first.meant });
    // [The Warning header](https://www.rfc-editor.org/rfc/rfc7234#section-5.5), which curl -v and browsers show.
    return { warning: slips.map(({ text }) => `299 - "${text}"`).join(", ") };
  }
}
