/**
 * Estimates the worst case of a regular expression without running it.
 *
 * @module
 */

import { limits } from "../../../core/limits.ts";

/** An escape, a class, the start of a group, a quantifier, or one character. */
const tokenPattern =
  /\\.|\[(?:\\.|[^\\\]])*\]|\(\?(?:<?[=!]|<[^>]*>|[a-z-]*:)|(?:[*+?]|\{\d+(?:,\d*)?\})\??|./gs;
const quantifierPattern = /^(?:([*+?])|\{(\d+)(?:,(\d*))?\})/;

/** The numbers of ways in which the alternatives of a group can match. */
interface Group {
  earlier: number;
  current: number;
}

/**
 * Takes a valid expression. Returns the most ways that a search of a model's name can try, and undefined if it has a back-reference
 * or repeats a group.
 */
export function regexStepsOf(regex: string): number | undefined {
  const outer: Group[] = [];
  let group: Group = { earlier: 0, current: 1 };
  let previous = "";
  for (const [token] of regex.matchAll(tokenPattern)) {
    if (/^\\[1-9k]/.test(token)) return undefined;
    const repeats = repeatsOf(token);
    if (repeats !== undefined) {
      if (previous === ")" && repeats.max > 1) return undefined;
      group.current *= Math.max(0, Math.min(repeats.max, limits.pricedModelLengthMax) - repeats.min) + 1;
    } else if (token === "|") {
      group = { earlier: group.earlier + group.current, current: 1 };
    } else if (token.startsWith("(")) {
      outer.push(group);
      group = { earlier: 0, current: 1 };
    } else if (token === ")") {
      const ways = group.earlier + group.current;
      group = outer.pop() ?? group;
      group.current *= ways;
    }
    previous = token;
  }
  const isAnchored = regex.startsWith("^") && group.earlier === 0;
  return (group.earlier + group.current) * (isAnchored ? 1 : limits.pricedModelLengthMax);
}

function repeatsOf(token: string): { min: number; max: number } | undefined {
  const [quantifier, sign, min, max = min] = quantifierPattern.exec(token) ?? [];
  if (quantifier === undefined) return undefined;
  if (sign !== undefined) return { min: sign === "+" ? 1 : 0, max: sign === "?" ? 1 : Infinity };
  return { min: Number(min), max: max === "" ? Infinity : Number(max) };
}
