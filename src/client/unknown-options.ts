/**
 * Warns of options that a call does not have. JavaScript checks no types, and an ignored filter widens an answer.
 *
 * @module
 */

import { quote } from "../core/errors.ts";
import { likelyOption } from "./likely-option.ts";

type NameOf<Options> = Options extends unknown ? keyof Options : never;

/** Every name of `Options`. The compiler refuses a literal that lacks one, or has another. */
export type OptionNames<Options> = { readonly [Name in NameOf<Options>]: true };

/** Names can come from data, such as the query of a request. */
const warningsMax = 100;
const warned = new Set<string>();

/** Warns once for each call and name. It reads no value, and accepts anything as `options`. */
export function warnOfUnknownOptions(
  call: string,
  options: unknown,
  names: Readonly<Record<string, true>>,
): void {
  if (typeof options !== "object" || options === null || Symbol.iterator in options) return;
  for (const name of Object.keys(options)) if (names[name] !== true) warnOnce(call, name, names);
}

function warnOnce(call: string, name: string, names: object): void {
  const problem = `${call} has no option ${quote(name)}, so it is ignored`;
  if (warned.size === warningsMax || warned.has(problem)) return;
  warned.add(problem);
  const known = Object.keys(names);
  const likely = likelyOption(name, known);
  const advice = likely === undefined ? `it takes ${known.join(", ")}` : `did you mean ${likely}?`;
  const last = warned.size === warningsMax ? " (further unknown options are not reported)" : "";
  // oxlint-disable-next-line no-console -- released programs pass such options, and must not begin to throw
  console.warn(`converge-ledger: ${problem}; ${advice}${last}`);
}
