/**
 * Lists the texts among the arguments or in the result of a traced function, however they are named and nested. Only a comparison
 * with the model's calls tells which of them is the question or the answer.
 *
 * @module
 */

import { isJsonObject } from "../../../core/json-values.ts";
import type { Message } from "../../message.ts";
import { decoded } from "./attributes.ts";
import { itemsIn, listOf } from "./message-lists.ts";
import { printedValueOf } from "./python-repr.ts";
import { isPlainText } from "./run-contents.ts";
import type { Direction } from "./span-events.ts";
import { isMessage } from "./span-messages.ts";

export interface MemberText extends Message {
  /** The names and positions that lead to it. It is equal in each call of the function. */
  readonly path: string;
  /** True if it is within the last item of a list, as of a history or of documents. */
  readonly isListed: boolean;
}

interface Member extends Pick<MemberText, "path" | "isListed"> {
  readonly value: unknown;
}

const membersMax = 256;
const textsMax = 32;
const nameLengthMax = 40;
/** Such as a UUID. A person may answer with a shorter number. */
const generatedId = /^(?=\D*\d)[\w.:/+=-]{16,}$/;
/** As Java prints a record or a class of Lombok. */
const javaObject = /^[A-Z][\w.$]*[([{](\w+=.*)[)\]}]$/s;

/** The outer members come first. */
export function memberTextsIn(root: unknown, direction: Direction): MemberText[] {
  const role = direction === "input" ? "user" : "assistant";
  const texts: MemberText[] = [];
  const members: Member[] = [{ value: root, path: "", isListed: false }];
  for (const { value: stored, ...place } of members) {
    if (texts.length === textsMax) break;
    const value = typeof stored === "string" ? structureIn(stored) : stored;
    const last = Array.isArray(value) ? itemsIn(value.slice(-1)).at(-1) : undefined;
    if (typeof value === "string") {
      if (isPlainText(value) && !generatedId.test(value))
        texts.push({ role, parts: [{ kind: "text", text: value }], ...place });
    } else if (isJsonObject(last) && "role" in last && isMessage(last) && !isPositional(place, direction))
      for (const { role: speaker, parts } of listOf(last, role).messages)
        texts.push({ role: speaker, parts, ...place, isListed: speaker !== role });
    else members.push(...membersOf({ value, ...place }, direction).slice(0, membersMax - members.length));
  }
  return texts;
}

function membersOf({ value, path, isListed }: Member, direction: Direction): Member[] {
  if (Array.isArray(value) && !isPositional({ path }, direction))
    return [{ value: value.at(-1), path: `${path}[]`, isListed: true }];
  return (typeof value === "object" && value !== null ? Object.entries(value) : [])
    .slice(0, membersMax)
    .map(([name, member]) => ({ value: member, path: `${path}.${name.slice(0, nameLengthMax)}`, isListed }));
}

/** True for the list of a call's arguments, or for a tuple that it returns. */
function isPositional({ path }: Pick<Member, "path">, direction: Direction): boolean {
  return path === "" || (direction === "input" && path === ".args");
}

/** Returns the value that a text is the JSON or the print of, or else the text. */
function structureIn(text: string): unknown {
  const value = printedValueOf(decoded(text));
  if (typeof value === "object") return value;
  const fields = javaObject.exec(text)?.[1]?.split(/, (?=\w+=)/);
  return fields ? Object.fromEntries(fields.map((field) => field.split(/=(.*)/s, 2))) : text;
}
