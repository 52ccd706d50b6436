/**
 * The patterns by which an application declares the places of a user's items in its store: `users/{user}` is a namespace with those
 * below it, and `profiles[{user}]` is one item. The user's id is put in after parsing, so it stays text.
 *
 * @module
 */

import { unlessThrown } from "../../../core/unless-thrown.ts";

/** The texts around each `{user}`. */
type Template = readonly string[];

export interface NamespacePattern {
  readonly labels: readonly (Template | typeof anyLabel)[];
  readonly key: Template | undefined;
}

export interface PatternFault {
  readonly fault: string;
  readonly remedy: string;
}

/** A pattern for one user. A label is undefined if any will do. */
export interface DeclaredPlace {
  readonly labels: readonly (string | undefined)[];
  readonly key: string | undefined;
  /** The place of the first label with the user's id, or the number of labels if only the key has it. */
  readonly userAt: number;
  /** The place of the first label that has fixed text; -1 if there is none. */
  readonly textAt: number;
}

const anyLabel = "*";
const placeholder = "{user}";
const lengthMax = 1024;
const bracketRemedy = "put a key at the end, as in profiles[{user}], or write %5B and %5D for brackets";
const misplaced = [
  [/[{}]/, "has an unknown placeholder", "use {user}, * for any label, and %7B and %7D for braces"],
  [/\*/, "has a * that is not a whole label", "put * between slashes, or write %2A for a star"],
  [/[[\]]/, "has a misplaced bracket", bracketRemedy],
] as const;

export function parsePattern(text: string): NamespacePattern | PatternFault {
  if (text.length > lengthMax)
    return { fault: `has ${text.length} characters`, remedy: `give at most ${lengthMax}` };
  const [, path = text, key] = /^([^[]*)\[([^[]*)\]$/.exec(text) ?? [];
  const labels = path.replace(/\/$/, "").split("/");
  const fault = [...labels.filter((label) => label !== anyLabel), ...(key === undefined ? [] : [key])]
    .map(faultOf)
    .find((each) => each !== undefined);
  if (fault !== undefined) return fault;
  if (!(key ?? path).includes(placeholder))
    return {
      fault: key === undefined ? "lacks {user}" : "lacks {user} in its key",
      remedy: "put {user} in the place of the user's id, as in users/{user} or profiles[{user}]",
    };
  if (labels[0]?.includes("langgraph-store") === true)
    return { fault: "begins with the store's prefix", remedy: "give only the labels of the namespace" };
  return {
    labels: labels.map((label) => (label === anyLabel ? anyLabel : templateOf(label))),
    key: key === undefined ? undefined : templateOf(key),
  };
}

function faultOf(label: string): PatternFault | undefined {
  if (label === "")
    return {
      fault: "has an empty label or key",
      remedy: "join the labels with single slashes, as in users/{user}",
    };
  const texts = label.split(placeholder);
  for (const [characters, fault, remedy] of misplaced)
    if (texts.some((text) => characters.test(text))) return { fault, remedy };
  if (texts.some((text) => unlessThrown(() => decodeURIComponent(text)) === undefined))
    return { fault: "has a % that begins no escape", remedy: "write %25 for a percent sign" };
  return undefined;
}

function templateOf(label: string): Template {
  return label.split(placeholder).map(decodeURIComponent);
}

export function placeOf({ labels, key }: NamespacePattern, user: string): DeclaredPlace {
  const userAt = labels.findIndex((label) => label !== anyLabel && label.length > 1);
  return {
    labels: labels.map((label) => (label === anyLabel ? undefined : label.join(user))),
    key: key?.join(user),
    userAt: userAt < 0 ? labels.length : userAt,
    textAt: labels.findIndex((label) => label !== anyLabel && label.join("") !== ""),
  };
}

/** Takes the labels of a context. Returns where the place may begin among them, after a store's prefix of at least one label. */
export function startsOf(place: DeclaredPlace, labels: readonly string[]): number[] {
  const last = labels.length - place.labels.length;
  return [...labels.keys()].filter(
    (start) =>
      start > 0 &&
      (place.key === undefined ? start <= last : start === last) &&
      place.labels.every((label, at) => label === undefined || label === labels[start + at]),
  );
}
