/**
 * Tells from a path whether a store's items are a user's. The path has the decoded labels of the context, those of the store's prefix
 * too, and may end with an item's key. A number or a plain word may as well be the id of an order, so its place must show that it is
 * a user's.
 *
 * @module
 */

import { type LabelReading, readingsOf } from "../../../indexes/catalog/labels.ts";

export interface Mention {
  /** False if the id may stand for something else, or the items may be another person's. */
  readonly isClear: boolean;
  /** The labels before the one with the id. */
  readonly before: readonly string[];
  /** The mention is not clear if one of these is a user's id. */
  readonly rivals: readonly string[];
}

const userWord = /^(?:(?:end)?user(?:s|id)?|uid|usr)$/;
const personWord = new RegExp(`${userWord.source}|^(?:customers?|members?|persons?|people)$`);
/** A person has one of these, so its key is the person's id. */
const profileWord = /^(?:profile|preference|pref|setting)s?$/;
/** A person has many of these, and their keys may be counted up. */
const memoryWord =
  /^(?:memory|memories|mem|(?:note|fact|todo|instruction|episode|file)s?|filesystem|history|semantic|episodic|procedural)$/;
const fillerWord = /^(?:id|info|data|by)$/;
const uuid = /^[\da-f]{8}(?:-?[\da-f]{4}){3}-?[\da-f]{12}$/i;

export function wordsOfLabel(label: string): string[] {
  return label.split(/[-_.:]/).filter((word) => word !== "");
}

/** Tells if a label only says what kind of items follow, as `user_memories` does. */
export function isKindLabel(label: string): boolean {
  const patterns = [personWord, profileWord, memoryWord, fillerWord];
  return wordsOfLabel(label.toLowerCase()).every((word) => patterns.some((pattern) => pattern.test(word)));
}

/** Returns the place of the label that ends a store's prefix, such as `langgraph-store`; -1 if none shows. */
export function storeLabelIn(labels: readonly string[]): number {
  const usual = labels.findIndex((label) => label.includes("langgraph-store"));
  return usual >= 0 ? usual : labels.findIndex((label) => wordsOfLabel(label).includes("store"));
}

/** Returns the keys that an item about the user may have. */
export function keysOf(user: string): string[] {
  const withAffix = ["user", "user_id", "customer", "profile", "preferences", "memory"].flatMap((affix) =>
    ["_", "-", ":"].flatMap((mark) => [affix + mark + user, user + mark + affix]),
  );
  return [user, ...withAffix];
}

export function mentionInNamespace(labels: readonly string[], user: string): Mention | undefined {
  const mentions = labels.flatMap((_, at) => mentionAt(labels, at, user, false) ?? []);
  return mentions.find(({ isClear }) => isClear) ?? mentions[0];
}

export function mentionInKey(labels: readonly string[], key: string, user: string): Mention | undefined {
  return mentionAt([...labels, key], labels.length, user, true);
}

function mentionAt(path: readonly string[], at: number, user: string, isKey: boolean): Mention | undefined {
  const reading = readingsOf(path[at] ?? "").find(({ id }) => id === user);
  if (reading === undefined) return undefined;
  const hasKnownAffixes = reading.affixes.every(isKindLabel);
  // `mary_ann` is another id than `ann`, but `cart_42` may be the cart of 42.
  const mayBeLongerId =
    (!/\d/.test(user) || user.includes("@")) && !path[at]?.split(/[:=#|/]/).includes(user);
  if (!hasKnownAffixes && mayBeLongerId) return undefined;
  const start = Math.max(0, storeLabelIn(path)) + 1;
  const [outer, inner] = [path.slice(start, at), path.slice(at + 1)];
  const isInNamespace = at >= start;
  return {
    isClear: isInNamespace && hasKnownAffixes && isOwner(reading, { outer, inner, isKey }),
    before: path.slice(0, at),
    rivals: path.slice(start).filter((label) => label !== user && !isKindLabel(label)),
  };
}

/** The labels of the namespace around the id. */
interface Place {
  readonly outer: readonly string[];
  readonly inner: readonly string[];
  readonly isKey: boolean;
}

function isOwner({ id, affixes }: LabelReading, { outer, inner, isKey }: Place): boolean {
  const [previous = ""] = outer.slice(-1);
  const tags = [...affixes, ...(isKindLabel(previous) ? wordsOfLabel(previous.toLowerCase()) : [])];
  const isTagged = (pattern: RegExp): boolean => tags.some((word) => pattern.test(word));
  const isPeer = (label: string): boolean =>
    label !== id && !isPlainWord(id) && shapeOf(label) === shapeOf(id);

  if (namesPerson(outer) || (isKey && outer.some(isPeer))) return false;
  if (isTagged(userWord)) return true;
  // In `customers/42/users/43` or `42/users`, the id may be an organisation's.
  if (inner.some((label) => /^(?:users|members)$/i.test(label)) || namesPerson(inner)) return false;
  // A UUID after a user's is usually that of a thread.
  if (outer.some(isPeer) || (!uuid.test(id) && inner.some(isPeer))) return false;
  if (isDistinctiveId(id) || isTagged(personWord)) return true;
  if (isKey) return outer.every(isKindLabel) && isTagged(profileWord);
  return !isKindLabel(id) && (outer.every(isKindLabel) || isTagged(/^memor(?:y|ies)$/));
}

/** Tells if labels have a person's id, as `users/bob` and `user_43` do. */
function namesPerson(labels: readonly string[]): boolean {
  return labels.some((label, at) => {
    const words = [labels[at - 1] ?? "", ...(/[\d@]/.test(label) ? wordsOfLabel(label) : [])];
    return !isKindLabel(label) && words.some((word) => personWord.test(word.toLowerCase()));
  });
}

/** False for a number or a plain word, which an order or a team may have too. */
export function isDistinctiveId(id: string): boolean {
  return !isPlainWord(id) && !/^\d+$/.test(id);
}

function isPlainWord(id: string): boolean {
  return /^[a-z_-]+$/i.test(id);
}

/** Is equal for the ids that one application gives its users. */
function shapeOf(id: string): string {
  if (id.includes("@")) return "@";
  return uuid.test(id) ? "0-0" : id.replace(/[a-z\d]+/gi, (part) => part.replace(/\d.*/, "0"));
}
