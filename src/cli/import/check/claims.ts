/**
 * What the inputs of one command would add to each conversation, in a few hundred bytes for each.
 *
 * @module
 */

import type { Draft } from "../../../readers/formats/import-shape.ts";
import { conversationKey } from "../../../readers/formats/plain/import.ts";
import { messagesIn, plainFactsOf } from "../../../readers/formats/plain/reader.ts";
import { userIn } from "../../../readers/formats/message-of.ts";
import { frameworkOf } from "../../../readers/formats/recognise.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import type { Message } from "../../../readers/message.ts";
import { asObject } from "../../../core/json-values.ts";
import type { ImportedEntry } from "../entry-maker.ts";

export interface Input {
  readonly label: string;
  /** As in `Recognized`. */
  readonly sourceId: string;
}

/** The entries of one input for one context. */
export interface Claim {
  readonly input: Input;
  entries: number;
  readonly users: string[];
  /** As from `addToOpening`. */
  readonly opening: number[];
  /** True if the id is so short that another application may have given it to another conversation. */
  mayShareId: boolean;
}

const openingMessages = 3;
/** Of one conversation. A context with more is a log, not somebody's chat. */
const usersMax = 100;
const formsMax = 1000;

export class Claims {
  readonly byContext = new Map<string, Claim[]>();
  /** As from `formOf`, of the first entry of each claim. */
  readonly forms = new Set<string>();

  /** Returns true if the entry is the first of its claim, or names a further user. */
  add(input: Input, entry: ImportedEntry): boolean {
    const claim = this.#claimOf(input, entry);
    claim.entries += 1;
    claim.mayShareId ||= entry.mayShareId === true;
    if (claim.opening.length < openingMessages) addToOpening(claim.opening, messagesIn(entry.payload));
    const user = userOf(entry);
    const isNew = user !== undefined && !claim.users.includes(user) && claim.users.length < usersMax;
    if (isNew) claim.users.push(copyOf(user));
    return isNew || claim.entries === 1;
  }

  #claimOf(input: Input, entry: ImportedEntry): Claim {
    const claims = this.byContext.get(entry.contextId);
    const last = claims?.at(-1);
    if (last?.input === input) return last;
    const claim = { input, entries: 0, users: [], opening: [], mayShareId: false };
    if (claims === undefined) this.byContext.set(copyOf(entry.contextId), [claim]);
    else claims.push(claim);
    if (this.forms.size < formsMax) this.forms.add(formOf(entry));
    return claim;
  }
}

/** Takes the first entry of an input. Transcripts have unique ids, and most plain records are no messages. */
export function isChecked({ kind }: Draft, first: ImportedEntry): boolean {
  return kind === "record" ? plainFactsOf(first).hasMessages : kind !== "transcript";
}

/** Adds checksums of the first messages, without instructions. Those of a user are positive. */
export function addToOpening(opening: number[], messages: readonly Message[]): number[] {
  for (const { role, parts } of messages) {
    const text = parts.flatMap((part) => (part.kind === "text" ? part.text.trim() : [])).join("");
    if (opening.length < openingMessages && text !== "" && (role === "user" || role === "assistant"))
      opening.push((role === "user" ? 1 : -1) * (1 + Bun.hash.crc32(text)));
  }
  return opening;
}

/** Returns the key of an entry with the names of its members, which are those of the columns in a row of a table. */
export function formOf({ key, payload }: Pick<ImportedEntry, "key" | "payload">): string {
  return Bun.hash(JSON.stringify([key, Object.keys(asObject(parseJson(payload))).toSorted()])).toString(36);
}

function userOf(entry: ImportedEntry): string | undefined {
  if (entry.kind === undefined && frameworkOf(entry) !== undefined) return userIn(entry.metadata);
  const { hasMessages, user } = plainFactsOf(entry);
  return hasMessages || entry.key.endsWith(conversationKey) ? user : undefined;
}

/** A part of a string would keep its whole chunk of the input in memory. */
function copyOf(text: string): string {
  return Buffer.from(text).toString();
}
