/**
 * The amounts, codes and e-mail addresses of a query. The index has only their words, so a pattern decides whether a text has one.
 *
 * @module
 */

import { phraseOf } from "./phrase.ts";
import { visitWords } from "./words.ts";

export interface Literal {
  /** As it was typed. It has punctuation, so it equals no term. */
  readonly text: string;
  /** Its position in the query. */
  readonly start: number;
  readonly pattern: RegExp;
  /** A text that has it has a term of each group. */
  readonly required: readonly (readonly string[])[];
  /** The number of a code such as `INV-4711`, which people also write alone. */
  readonly number?: string | undefined;
}

type Spellings = Omit<Literal, "text" | "start">;

/** Not of the scripts without spaces, whose words may touch an address. */
const letter = String.raw`[\p{sc=Latin}\p{sc=Greek}\p{sc=Cyrillic}\p{M}]`;
const character = String.raw`(?:${letter}|[\d_])`;
const address = String.raw`${character}+(?:[.+'-]+${character}+)*@(?:${character}+[.-]+)*${character}+\.${letter}{2,}`;
const amount = String.raw`(?<whole>[1-9]\d{0,2}(?<separator>[.,])\d{3}(?:\k<separator>\d{3})*|0|[1-9]\d*)(?:[.,](?<fraction>\d+))?`;
const code = String.raw`${character}+(?:[-./:]${character}+)+`;
const literal = new RegExp(
  String.raw`(?<!${character})(?:(?<address>${address})|${amount}(?![-./:]?${character}|,\d)|${code})`,
  "gu",
);
/** A code with fewer digits is a word such as "5-year". */
const codeDigitsMin = 3;
/** An address such as 256.100.100.100 is no amount, and neither is a number of this length. */
const amountLengthMax = 20;
/** These have their own rules. */
const hashOrUuid = /(?=\d*[a-f])[\da-f]{12}|\w{8}(?:-\w{4}){3}-\w{12}/i;

export function literalsOf(query: string): Literal[] {
  return [...query.matchAll(literal)].flatMap(({ 0: text, index: start, groups = {} }) => {
    const spellings = spellingsOf(text, groups);
    return spellings === undefined || spellings.required.length === 0 ? [] : { text, start, ...spellings };
  });
}

function spellingsOf(
  text: string,
  groups: Readonly<Record<string, string | undefined>>,
): Spellings | undefined {
  const { whole, separator, fraction = "" } = groups;
  if (groups["address"] !== undefined) return addressSpellings(text);
  if (/^\d+$/.test(text)) return undefined;
  const isAmount = whole !== undefined && text.length <= amountLengthMax;
  // With one separator throughout, "1.234.5" is a version.
  if (isAmount && (fraction === "" || text[whole.length] !== separator))
    return amountSpellings(whole.replaceAll(/\D/g, ""), fraction);
  return text.replaceAll(/\D/g, "").length < codeDigitsMin || hashOrUuid.test(text)
    ? undefined
    : codeSpellings(text);
}

function addressSpellings(text: string): Spellings {
  const source = `(?<!${character}[.+'-]?)${RegExp.escape(text)}(?![.-]?${character})`;
  return { pattern: new RegExp(source, "iu"), required: phraseOf(text).map((term) => [term]) };
}

/** Programs drop the last zeros of a fraction, and people group thousands. */
function amountSpellings(whole: string, typedFraction: string): Spellings {
  const thousands = whole.split(/(?=(?:\d{3})+$)/);
  const shortest = typedFraction.replace(/0+$/, "");
  const fractions = [...new Set([typedFraction, shortest || "0", shortest.padEnd(2, "0")])].filter(Boolean);
  const fraction = `[.,](?:${fractions.join("|")})`;
  const start = String.raw`(?<!\d\.?)(?!(?<=(?<![\d.])\d{1,3},)\d{3}(?!\d))`;
  const end = shortest === "" ? String.raw`(?:${fraction})?(?![.,]?\d)` : String.raw`${fraction}(?!\.?\d)`;
  return {
    pattern: new RegExp(`${start}(?:${whole}|${thousands.join(String.raw`[.,'’\s]`)})${end}`),
    required: [[...new Set([whole, thousands.at(-1) ?? whole])], ...(shortest === "" ? [] : [fractions])],
  };
}

/** Its separators may be others, and are optional beside a letter. */
function codeSpellings(text: string): Spellings {
  const runs = text.match(new RegExp(String.raw`\d+|${letter}+`, "gu")) ?? [];
  const isNumber = (run = ""): boolean => /^\d/.test(run);
  const boundary = (run: string | undefined): string => (isNumber(run) ? String.raw`\d` : letter);
  const joined = runs.map((run, at) => {
    const separatorsMin = isNumber(run) === isNumber(runs[at - 1]) ? 1 : 0;
    return at === 0 ? run : String.raw`[-./:#_\s\p{Pd}]{${separatorsMin},3}${run}`;
  });
  const terms: string[] = [];
  visitWords(text, ({ parts }) => terms.push(...parts));
  const [number, ...otherNumbers] = runs.filter(isNumber);
  return {
    pattern: new RegExp(`(?<!${boundary(runs[0])})${joined.join("")}(?!${boundary(runs.at(-1))})`, "iu"),
    required: terms.map((term) => [term]),
    number: otherNumbers.length === 0 && terms.includes(number ?? "") ? number : undefined,
  };
}
