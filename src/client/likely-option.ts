/**
 * Guesses which option a program meant.
 *
 * @module
 */

import { editDistance, isMisspelling } from "../core/spelling.ts";

/** Names for the same thing in the clients, plain HTTP, the command and other libraries, as `plainName` gives them. */
const synonyms = [
  "text q query search words",
  "timezone tz zone",
  "during period since",
  "since from start",
  "until to end",
  "after aftersequence startafter from since cursor",
  "before beforesequence to until",
  "pagetoken nextpagetoken cursor",
  "limit top n max count size pagesize",
  "sort order orderby sortby",
  "where filter",
  "by author",
  "changedfile file path",
  "agent service",
  "newestfirst newest reverse",
  "note comment",
  "feedback flagged",
  "metadata meta",
  "attemptsmax attempts retries maxretries",
  "score value",
  "payload value data body content",
  "vector embedding",
  "depth maxdepth",
  "url baseurl endpoint server address",
  "token apikey",
  "client ledger",
  "signal abortsignal",
].map((names) => names.split(" "));

/** Returns the one of `names` that was probably meant by `given`. */
export function likelyOption(given: string, names: readonly string[]): string | undefined {
  const plain = plainName(given);
  const distanceTo = (name: string): number => editDistance(plain, plainName(name));
  const nearestFirst = names.toSorted((a, b) => distanceTo(a) - distanceTo(b));
  const rules: readonly ((name: string) => boolean)[] = [
    (name) => stemOf(name) === stemOf(plain),
    (name) => synonyms.some((group) => group.includes(plain) && group.includes(name)),
    (name) => isMisspelling(plain, name) || hasSwappedLetters(plain, name),
  ];
  return rules.flatMap((rule) => nearestFirst.filter((name) => rule(plainName(name))))[0];
}

function plainName(name: string): string {
  return name.slice(0, 64).replace(/[-_]/g, "").toLowerCase();
}

/** `userid` is `user`, `timeoutms` is `timeout`, and `keys` is `key`. */
function stemOf(plain: string): string {
  return plain.replace(/(?<=...)(?:ids?|name|[mn]?s)$/, "");
}

function hasSwappedLetters(a: string, b: string): boolean {
  return editDistance(a, b) === 2 && a.split("").toSorted().join("") === b.split("").toSorted().join("");
}
