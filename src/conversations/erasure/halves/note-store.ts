/**
 * Keeps the notes in a context that only servers write. A note is a run of equal entries: one with the key of the chat's name, and
 * one with that of each user.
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

  async add({ atMs, halves, doubtful, unrelated, marks }: Note): Promise<StoredNote> {
    const note = { atMs, halves, doubtful, unrelated, marks };
    const payload = encodeUtf8(JSON.stringify(note));
    const inputs = keysOf(note).map((key) => ({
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
    return { ...note, sequence: first?.sequence ?? 0 };
  }

  named(id: string): Promise<StoredNote[]> {
    return this.#withKey(nameKeyOf(id));
  }

  ofUser(user: string): Promise<StoredNote[]> {
    return this.#withKey(userKeyOf(digestOf(user)));
  }

  async erase(notes: readonly StoredNote[], signal: AbortSignal): Promise<void> {
    const sequences = notes
      .toSorted((a, b) => a.sequence - b.sequence)
      .flatMap((note) => keysOf(note).map((_, at) => BigInt(note.sequence + at)));
    const record = { contextId, by: "converge-ledger", reason: "all halves are erased", idempotencyKey: "" };
    for (const range of rangesOf(new Set(sequences)))
      await this.#erasures.erase({ ...record, ...range }, signal);
  }

  async #withKey(key: string): Promise<StoredNote[]> {
    const notes: StoredNote[] = [];
    let request: GetRequest = { ...getDefaults, contextId, key };
    try {
      for (;;) {
        const { entries, more, resumeToken } = await this.#ledger.get(request);
        for (const stored of entries) {
          const note = JSON.parse(decodeUtf8(decodeStored(stored).payload)) as Note;
          notes.push({ ...note, sequence: stored.sequence - keysOf(note).indexOf(key) });
        }
        if (!more) return notes;
        request = { ...request, resumeToken };
      }
    } catch (error) {
      if (readFailure(error).reason === "CONTEXT_NOT_FOUND") return [];
      throw error;
    }
  }
}

function keysOf(note: Note): string[] {
  return [nameKeyOf(note.halves[0]?.id ?? ""), ...Array.from(usersOfNote(note), userKeyOf)];
}

function nameKeyOf(id: string): string {
  return `name:${digestOf(chatNameOf(id))}`;
}

function userKeyOf(digest: string): string {
  return `user:${digest}`;
}
