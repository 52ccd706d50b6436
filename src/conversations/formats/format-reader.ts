/**
 * What the reader of one framework's entries gets and gives.
 *
 * @module
 */

import { jsonOf, type Message, type Part } from "../message.ts";

export interface StoredMessage extends Message {
  readonly sequence: bigint;
}

export type Dropped = NonNullable<Message["dropped"]>;

/** An entry that is not erased, with the whole payload of a split value. */
export interface StoredValue {
  readonly key: string;
  readonly metadata: Readonly<Record<string, string>>;
  readonly payload: Uint8Array;
  readonly sequence: bigint;
  /** The entries of its parts. */
  readonly alsoIn?: readonly bigint[] | undefined;
  readonly timeNs: bigint;
}

export type Source = Pick<StoredValue, "sequence" | "alsoIn" | "timeNs">;

/** `foreign`: the entry is not the framework's. `unreadable`: it has the framework's key, but its payload cannot be decoded. */
export type Outcome = "read" | "foreign" | "unreadable";

export interface History {
  readonly messages: readonly StoredMessage[];
  /** The ids of the people, where the framework stores them. */
  readonly users?: Iterable<string | undefined>;
  /** Stands in for the user if no context of the conversation names one. */
  readonly owner?: string | undefined;
  /** True if an entry refers to messages that were not added: they are erased, or stand before the first added entry. */
  readonly lacksBeginning?: boolean;
}

export interface FormatReader {
  add(value: StoredValue): Outcome;
  history(): History;
}

/** A message's own time is preferred to that of its entry. */
export function storedMessage(message: Message, { sequence, alsoIn, timeNs }: Source): StoredMessage {
  return { ...message, sequence, alsoIn, timeNs: message.timeNs ?? timeNs };
}

export function noticeOf(text: string, isError = false): Message {
  return { role: "system", parts: [{ kind: "notice", text, isError }] };
}

export function dataPart(label: string, value: unknown): Part {
  return { kind: "data", label, value: jsonOf(value) };
}
