/**
 * Reduces English words to their stems, so that "deploys" finds "deployed".
 * [Porter's second algorithm](https://snowballstem.org/algorithms/english/stemmer.html)
 *
 * @module
 */

import { baseForms } from "./irregular-forms.ts";

type Suffixes = readonly (readonly [suffix: string, replacement: string])[];

/** Reads pairs like `ational:ate`. The longest suffix comes first. */
function suffixes(pairs: string): Suffixes {
  return pairs
    .split(/\s+/)
    .map((pair) => {
      const [suffix = "", replacement = ""] = pair.split(":");
      return [suffix, replacement] as const;
    })
    .sort(([a], [b]) => b.length - a.length);
}

/** The suffixes of one step, by the code of their last letter. */
type SuffixTable = ReadonlyMap<number, Suffixes>;

function suffixTable(pairs: string): SuffixTable {
  return Map.groupBy(suffixes(pairs), ([suffix]) => suffix.charCodeAt(suffix.length - 1));
}

const step2 =
  suffixTable(`tional:tion enci:ence anci:ance abli:able entli:ent izer:ize ization:ize ational:ate
  ation:ate ator:ate alism:al aliti:al alli:al fulness:ful ousli:ous ousness:ous iveness:ive iviti:ive
  biliti:ble bli:ble ogi:og fulli:ful lessli:less li`);
const step3 = suffixTable("tional:tion ational:ate alize:al icate:ic iciti:ic ical:ic ful ness ative");
const step4 = suffixTable("al ance ence er ic able ible ant ement ment ent ism ate iti ous ive ize ion");

const exceptions: ReadonlyMap<string, string> = new Map(
  suffixes(`skis:ski skies:sky dying:die lying:lie tying:tie idly:idl gently:gentl ugly:ugli early:earli
    only:onli singly:singl sky:sky news:news howe:howe atlas:atlas cosmos:cosmos bias:bias andes:andes`),
);
const finalAfterPlural = /^(?:inning|outing|canning|herring|earring|evening|proceed|exceed|succeed)$/;
const regionPrefix = /^(?:gener|commun|arsen|univers|later|emerg|organ)/;
/** A `y` that is a consonant is written `Y` while the steps run. */
const vowel = /[aeiouy]/;
const shortSyllable = /(?:[^aeiouy][aeiouy][^aeiouywxY]|^[aeiouy][^aeiouy])$/;

let irregularByStem: ReadonlyMap<string, readonly string[]> | undefined;

/** `word` has only the letters a to z. */
export function stemOf(word: string): string {
  const base = baseForms.get(word) ?? word;
  if (base.length <= 2) return base;
  const exception = exceptions.get(base);
  if (exception !== undefined) return exception;
  let stem = base.includes("y") ? base.replaceAll(/(^|[aeiouy])y/g, "$1Y") : base;
  const region1 = regionPrefix.exec(stem)?.[0].length ?? regionAfter(stem, 0);
  const region2 = regionAfter(stem, region1);
  stem = withoutPlural(stem);
  if (finalAfterPlural.test(stem)) return stem;
  stem = withoutTense(stem, region1).replace(/(?<=.[^aeiouy])[yY]$/, "i");
  stem = replaced(stem, step2, (rest, suffix) => rest.length >= region1 && mayPrecede(rest, suffix));
  stem = replaced(stem, step3, (rest, suffix) => rest.length >= (suffix === "ative" ? region2 : region1));
  stem = replaced(stem, step4, (rest, suffix) => rest.length >= region2 && mayPrecede(rest, suffix));
  return withoutLastLetter(stem, region1, region2).toLowerCase();
}

/** Returns the first letters of all words with this stem. Only an irregular form has another than its stem. */
export function initialsOfStem(stem: string): string[] {
  irregularByStem ??= Map.groupBy(baseForms.keys(), stemOf);
  return [stem, ...(irregularByStem.get(stem) ?? [])].map((word) => word.charAt(0));
}

/** Returns the position after the first consonant that follows a vowel. */
function regionAfter(word: string, start: number): number {
  const at = word.slice(start).search(/[aeiouy][^aeiouy]/);
  return at < 0 ? word.length : start + at + 2;
}

function withoutPlural(word: string): string {
  if (word.endsWith("sses")) return word.slice(0, -2);
  if (word.endsWith("ied") || word.endsWith("ies")) return word.slice(0, word.length > 4 ? -2 : -1);
  return /[^us]s$/.test(word) && vowel.test(word.slice(0, -2)) ? word.slice(0, -1) : word;
}

function withoutTense(word: string, region1: number): string {
  const suffix = /(?:eed|ed|ing)(?:ly)?$/.exec(word)?.[0];
  if (suffix === undefined) return word;
  const rest = word.slice(0, -suffix.length);
  if (suffix.startsWith("eed")) return rest.length >= region1 ? `${rest}ee` : word;
  if (!vowel.test(rest)) return word;
  if (/(?:at|bl|iz)$/.test(rest)) return `${rest}e`;
  if (/([bdfgmnprt])\1$/.test(rest)) return /^[aeo]..$/.test(rest) ? rest : rest.slice(0, -1);
  return rest.length <= region1 && shortSyllable.test(rest) ? `${rest}e` : rest;
}

function replaced(
  word: string,
  table: SuffixTable,
  applies: (rest: string, suffix: string) => boolean,
): string {
  const found = table.get(word.charCodeAt(word.length - 1))?.find((pair) => word.endsWith(pair[0]));
  if (found === undefined) return word;
  const [suffix, replacement] = found;
  const rest = word.slice(0, -suffix.length);
  return applies(rest, suffix) ? rest + replacement : word;
}

function mayPrecede(rest: string, suffix: string): boolean {
  if (suffix === "ogi") return rest.endsWith("l");
  if (suffix === "li") return /[cdeghkmnrt]$/.test(rest);
  return suffix !== "ion" || /[st]$/.test(rest);
}

function withoutLastLetter(word: string, region1: number, region2: number): string {
  const rest = word.slice(0, -1);
  if (word.endsWith("ll")) return rest.length >= region2 ? rest : word;
  if (!word.endsWith("e")) return word;
  return rest.length >= region2 || (rest.length >= region1 && !shortSyllable.test(rest)) ? rest : word;
}
