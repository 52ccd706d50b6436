/**
 * What the inputs of one command would add to each context, in a few hundred bytes for each.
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
import type { Source } from "../source.ts";

export interface Input {
  readonly label: string;
  /** As in `Recognized`. */
  readonly sourceId: string;
  /** False for transcripts, which have unique ids, and for plain records that are no messages. */
  readonly isChat: boolean;
  readonly first: { readonly contextId: string; readonly isKnownByPlace: boolean };
  /** As from `digestOf`, of all its entries. */
  digest: bigint;
  /** Likewise, of those for its first context. */
  firstDigest: bigint;
}

/** The entries of one input for one context. */
export interface Claim {
  readonly input: Input;
  entries: number;
  users: readonly string[];
  /** The first user who asks something. */
  asker: string | undefined;
  hasSeveralAskers: boolean;
  /** How many records of the input are a whole chat with this id. */
  chats: number;
  /** As from `addToOpening`. */
  readonly opening: number[];
  /** True if the id is so short that another application may have given it to another conversation. */
  mayShareId: boolean;
  /** True if a record is recognised by its place alone. */
  hasPlaces: boolean;
  /** True if the erased entry of a record is recognised by its place alone. */
  hasLooseIds: boolean;
  /** The doubts that only a comparison with all stored entries can settle. */
  mayBeOtherChat: boolean;
  mayBeCopy: boolean;
  mayRevive: boolean;
}

const openingMessages = 6;
/** Of one conversation. A context with more is a log, not somebody's chat. */
const usersMax = 100;
const formsMax = 1000;
const noUsers: readonly string[] = [];

export class Claims {
  readonly byContext = new Map<string, Claim[]>();
  /** As from `formOf`, of the first entry of each claim. */
  readonly forms = new Set<string>();

  /** Returns true if the entry is the first of its claim, or names a further user. */
  add(input: Input, entry: ImportedEntry): boolean {
    const claim = this.find(input, entry.contextId) ?? this.#begin(input, entry);
    claim.entries += 1;
    claim.mayShareId ||= entry.mayShareId === true;
    claim.hasPlaces ||= entry.isKnownByPlace === true;
    claim.hasLooseIds ||= entry.kind === "record" || entry.kind === "message";
    input.digest = digestOf(input.digest, entry);
    if (entry.contextId === input.first.contextId) input.firstDigest = digestOf(input.firstDigest, entry);
    return input.isChat && (addMessage(claim, entry) || claim.entries === 1);
  }

  find(input: Input, contextId: string): Claim | undefined {
    return this.byContext.get(contextId)?.findLast((claim) => claim.input === input);
  }

  #begin(input: Input, entry: ImportedEntry): Claim {
    const claim: Claim = {
      input,
      entries: 0,
      users: noUsers,
      asker: undefined,
      hasSeveralAskers: false,
      chats: 0,
      opening: [],
      mayShareId: false,
      hasPlaces: false,
      hasLooseIds: false,
      mayBeOtherChat: false,
      mayBeCopy: false,
      mayRevive: false,
    };
    const claims = this.byContext.get(entry.contextId);
    if (claims === undefined) this.byContext.set(copyOf(entry.contextId), [claim]);
    else claims.push(claim);
    if (input.isChat && this.forms.size < formsMax) this.forms.add(formOf(entry));
    return claim;
  }
}

/** Takes the first entry of an input. */
export function inputOf({ label }: Source, sourceId: string, { kind }: Draft, entry: ImportedEntry): Input {
  const isChat = kind === "record" ? plainFactsOf(entry).hasMessages : kind !== "transcript";
  const first = { contextId: copyOf(entry.contextId), isKnownByPlace: entry.isKnownByPlace === true };
  return { label, sourceId, isChat, first, digest: 0n, firstDigest: 0n };
}

export function needsComparison({ mayBeOtherChat, mayBeCopy, mayRevive }: Claim): boolean {
  return mayBeOtherChat || mayBeCopy || mayRevive;
}

/** Returns the checksum of some entries, given that of all but the last. */
export function digestOf(before: bigint, { payload }: Pick<ImportedEntry, "payload">): bigint {
  return Bun.hash.wyhash(payload, before);
}

/** Returns true if the entry names a further user. */
function addMessage(claim: Claim, entry: ImportedEntry): boolean {
  if (claim.opening.length < openingMessages) addToOpening(claim.opening, messagesIn(entry.payload));
  const isWholeChat = entry.key.endsWith(conversationKey);
  if (isWholeChat) claim.chats += 1;
  const user = userOf(entry);
  if (user === undefined || user === claim.asker) return false;
  const known = claim.users.find((each) => each === user);
  const name = known ?? copyOf(user);
  if (known === undefined && claim.users.length < usersMax) claim.users = [...claim.users, name];
  if (!isWholeChat && !messagesIn(entry.payload).some(({ role }) => role === "user"))
    return known === undefined;
  claim.hasSeveralAskers ||= claim.asker !== undefined;
  claim.asker ??= name;
  return true;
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
