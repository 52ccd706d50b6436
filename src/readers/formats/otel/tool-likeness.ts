/**
 * Compares the names and the values of tool calls. Each layer of a program has its own name for a tool, and its own wrapper around
 * the same values.
 *
 * @module
 */

import { digitsOf } from "../../../core/exact-json.ts";
import { isJsonObject } from "../../../core/json-values.ts";
import { endLengths } from "../../text-ends.ts";
import { jsonOf } from "../../message.ts";
import { parseJson, valueIn } from "../values.ts";
import { decoded } from "./attributes.ts";
import { hashOfData } from "./plain-data.ts";
import { printedValueOf } from "./python-repr.ts";

/** A text, a number or a boolean, with the name of its member. That is empty for a positional or bare value. */
export type Leaf = readonly [name: string, value: string];

/** The model calls `transfer_to_billing`, and the span is named `handoff to Billing` or `Desk → Billing.handoff`. */
const handoffName = /transfer_to_|\bhandoff(?:\b|_to_)/;
const nameLengthMax = 256;
/** Larger values are compared by their outer members. */
const membersMax = 4096;
/** A wrapper may add values that are longer than the last ones of a result. */
const sketchLengths = { kept: 12, compared: 4 };
const decoder = new TextDecoder();

/** A program may spell a name in another way than the model was told. */
export function plainNameOf(name: string): string {
  return name.toLowerCase().replaceAll(/[\s_-]/g, "");
}

/** True if one name is the other with further words, as `tool - refund` and `mcp__shop__refund` are. */
export function areRelatedNames(one = "", other = ""): boolean {
  if (handoffName.test(one) && handoffName.test(other)) return true;
  const [first, second] = [spacedWordsOf(one), spacedWordsOf(other)];
  return first.trim() !== "" && second.trim() !== "" && (first.includes(second) || second.includes(first));
}

function spacedWordsOf(name: string): string {
  const words = name.slice(0, nameLengthMax).match(/\p{Lu}?[\p{Ll}\p{Lo}\d]+|\p{Lu}+(?!\p{Ll})/gu) ?? [];
  return ` ${words.join(" ").toLowerCase()} `;
}

/** The arguments or the result of a call, without their order, their types, their wrappers and their nulls. */
export class Values {
  readonly #value: unknown;
  #knownLeaves: readonly Leaf[] | undefined;
  #namesByValue: ReadonlyMap<string, ReadonlySet<string>> | undefined;
  #digest: number | undefined;

  /** Takes a parsed value, or bytes of JSON. Most are never compared, so it is read at the first use. */
  constructor(value: unknown) {
    this.#value = value;
  }

  get #leaves(): readonly Leaf[] {
    const value = this.#value;
    return (this.#knownLeaves ??= leavesOf(
      value instanceof Uint8Array ? (parseJson(value) ?? value.join()) : value,
    ));
  }

  get isEmpty(): boolean {
    return this.#leaves.length === 0;
  }

  /** False for a value that is only printed, which may look different in each layer. */
  get hasNames(): boolean {
    return this.#leaves.some(([name]) => name !== "");
  }

  /** Is equal for the same values under the same names. That of a list is the sum of those of its objects. */
  get digest(): number {
    return (this.#digest ??= this.#leaves.reduce((sum, leaf) => sum + hashOfData(leaf), 0));
  }

  /** A framework may add defaults or its context, or leave out the names. */
  includes(other: Values): boolean {
    if (other.isEmpty) return this.isEmpty;
    return areAmong(other.#leaves, (this.#namesByValue ??= namesByValueOf(this.#leaves)));
  }

  /** Stands for a result, which an abridged reading does not keep: its longest values, as digests. */
  get sketch(): Leaf[] {
    return this.#leaves
      .toSorted(
        ([, one], [, other]) => other.length - one.length || Number(one > other) - Number(one < other),
      )
      .slice(0, sketchLengths.kept)
      .map(([name, value]) => [name.slice(0, nameLengthMax), String(hashOfData(value))]);
  }
}

/** As `Values.includes`, for the sketches of two results. */
export function includesSketch(one: readonly Leaf[], other: readonly Leaf[]): boolean {
  if (other.length === 0) return one.length === 0;
  return areAmong(other.slice(0, sketchLengths.compared), namesByValueOf(one));
}

/** Compares two results by their first words, which every abridged reading keeps. Either may have a wrapper around them. */
export function beginAlike(one: Uint8Array, other: Uint8Array): boolean {
  const isAmong = (piece: Uint8Array, whole: Uint8Array): boolean =>
    wordsIn(piece, endLengths.head / 2).isSubsetOf(wordsIn(whole, endLengths.head));
  return isAmong(one, other) || isAmong(other, one);
}

/** Leaves out a word that is cut, and those for a missing value. */
function wordsIn(json: Uint8Array, bytes: number): Set<string> {
  const text = decoder
    .decode(json.subarray(0, bytes))
    .replaceAll(/\\+u([\da-f]{4})/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
    .replaceAll(/\\+[nrt]|\b(?:null|None)\b/g, " ");
  const words = text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  return new Set(json.length > bytes ? words.slice(0, -1) : words);
}

function areAmong(leaves: readonly Leaf[], known: ReadonlyMap<string, ReadonlySet<string>>): boolean {
  return leaves.every(([name, value]) => {
    const names = known.get(value);
    return names !== undefined && (name === "" || names.has(name) || names.has(""));
  });
}

function leavesOf(root: unknown): Leaf[] {
  const leaves: Leaf[] = [];
  const members: (readonly [string, unknown])[] = [["", root]];
  for (const [name, stored] of members) {
    const value = typeof stored === "string" ? printedValueOf(decoded(stored)) : stored;
    const room = membersMax - members.length;
    if (Array.isArray(value))
      for (const item of value.slice(0, room)) members.push([name === "args" ? "" : name, item]);
    else if (isJsonObject(value)) members.push(...Object.entries(value).slice(0, room));
    else if (typeof value === "number" || typeof value === "boolean") leaves.push([name, String(value)]);
    else if (typeof value === "string" && value !== "") leaves.push([name, value]);
    else if (digitsOf(value) !== undefined) leaves.push([name, JSON.stringify(valueIn(jsonOf(value)))]);
  }
  return leaves;
}

function namesByValueOf(leaves: readonly Leaf[]): Map<string, Set<string>> {
  const names = new Map<string, Set<string>>();
  for (const [name, value] of leaves) names.getOrInsert(value, new Set()).add(name);
  return names;
}
