/**
 * Keeps the notes in a context that only servers write. A note is a run of equal entries: one with the key of the chat's name, and
 * one with that of each user. A note on an unconfirmed erasure is one entry.
 *
 * @module
 */

import { readFailure } from "../../../client/failure.ts";
import { halvesContextId } from "../../../core/own-contexts.ts";
import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import type { Erasures } from "../../../erasure/erasures.ts";
import { decodeStored } from "../../../ledger/data-loss.ts";
import { getDefaults, type GetRequest, type LedgerApi } from "../../../ledger/ledger-api.ts";
import { chatNameOf } from "../../twins/chat-name.ts";
import type { UnconfirmedRecord } from "../port.ts";
import { rangesOf } from "../ranges.ts";
import { digestOf, type Note, type StoredNote, usersOfNote } from "./note.ts";

const contextId = halvesContextId;
const appendTimeoutMs = 2000;

/** Methods reject with LedgerError. */
export class NoteStore {
  readonly #ledger: LedgerApi;
  readonly #erasures: Erasures;

  constructor(ledger: LedgerApi, erasures: Erasures) {
    this.#ledger = ledger;
    this.#erasures = erasures;
  }

  async add({ atMs, sinceMs, halves, doubtful, unrelated, marks, cachedMarks }: Note): Promise<StoredNote> {
    const note = { atMs, sinceMs, halves, doubtful, unrelated, marks, cachedMarks };
    return { ...note, sequence: await this.#append(keysOf(note), note) };
  }

  async addUnconfirmed(user: string, record: UnconfirmedRecord): Promise<void> {
    await this.#append([unconfirmedKeyOf(user)], record);
  }

  /** Returns the sequence of the first entry. */
  async #append(keys: readonly string[], note: Note | UnconfirmedRecord): Promise<number> {
    const payload = encodeUtf8(JSON.stringify(note));
    const inputs = keys.map((key) => ({
      key,
      payload,
      metadata: [],
      receivedLamport: 0n,
      idempotencyKey: "",
    }));
    const [first] = await this.#ledger.appendBatch(contextId, inputs, {
      minCopies: 0,
      timeoutMs: appendTimeoutMs,
    });
    return first?.sequence ?? 0;
  }

  named(id: string): Promise<StoredNote[]> {
    return this.#withKey(nameKeyOf(id));
  }

  ofUser(user: string): Promise<StoredNote[]> {
    return this.#withKey(userKeyOf(digestOf(user)));
  }

  unconfirmedOf(user: string): Promise<{ record: UnconfirmedRecord; sequence: number }[]> {
    return Array.fromAsync(this.#read(unconfirmedKeyOf(user)), ({ value, sequence }) => ({
      record: value as UnconfirmedRecord,
      sequence,
    }));
  }

  async eraseUnconfirmed(sequences: readonly bigint[], signal: AbortSignal): Promise<void> {
    await this.#erase(
      sequences.toSorted((a, b) => Number(a - b)),
      "all nodes have confirmed",
      signal,
    );
  }

  async erase(notes: readonly StoredNote[], signal: AbortSignal): Promise<void> {
    const sequences = notes
      .toSorted((a, b) => a.sequence - b.sequence)
      .flatMap((note) => keysOf(note).map((_, at) => BigInt(note.sequence + at)));
    await this.#erase(sequences, "all halves are erased", signal);
  }

  async #erase(sequences: readonly bigint[], reason: string, signal: AbortSignal): Promise<void> {
    const record = { contextId, by: "converge-ledger", reason, idempotencyKey: "" };
    for (const range of rangesOf(new Set(sequences)))
      await this.#erasures.erase({ ...record, ...range }, signal);
  }

  #withKey(key: string): Promise<StoredNote[]> {
    return Array.fromAsync(this.#read(key), ({ value, sequence }) => {
      const note = value as Note;
      return { ...note, sequence: sequence - keysOf(note).indexOf(key) };
    });
  }

  async *#read(key: string): AsyncGenerator<{ value: unknown; sequence: number }, void> {
    let request: GetRequest = { ...getDefaults, contextId, key };
    try {
      for (;;) {
        const { entries, more, resumeToken } = await this.#ledger.get(request);
        for (const stored of entries) {
          const value: unknown = JSON.parse(decodeUtf8(decodeStored(stored).payload));
          yield { value, sequence: stored.sequence };
        }
        if (!more) return;
        request = { ...request, resumeToken };
      }
    } catch (error) {
      if (readFailure(error).reason !== "CONTEXT_NOT_FOUND") throw error;
    }
  }
}

function keysOf(note: Note): string[] {
  return [nameKeyOf(note.halves[0]?.id ?? ""), ...Array.from(usersOfNote(note), userKeyOf)];
}

function nameKeyOf(id: string): string {
  return `name:${digestOf(chatNameOf(id))}`;
}

function unconfirmedKeyOf(user: string): string {
  return `unconfirmed:${digestOf(user)}`;
}

function userKeyOf(digest: string): string {
  return `user:${digest}`;
}
