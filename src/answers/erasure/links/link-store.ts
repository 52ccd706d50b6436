/**
 * Keeps the links in a context that only servers write. A link is a run of equal entries: one with the key of the chat's name, and
 * one with that of each user. The record of an unconfirmed erasure is one entry. The hashes of users are sealed, except in the links
 * of servers up to version 0.5.0.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { halvesContextId as contextId } from "../../../core/own-contexts.ts";
import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import { chatNameOf } from "../../../readers/twins/chat-name.ts";
import type { Erasures } from "../../../record/erasure/erasures.ts";
import type { ErasureSeries } from "../../../record/erasure/series.ts";
import type { LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { OwnContextReader } from "../../../record/own-contexts/own-context.ts";
import { Seal } from "../../../record/own-contexts/seal.ts";
import { type ChatLink, digestOf, type StoredLink, usersOfLink } from "../model/chat-link.ts";
import type { UnconfirmedRecord } from "../model/port.ts";
import { rangesOf } from "../model/ranges.ts";

type StoredForm = Omit<ChatLink, "conversations"> & { readonly halves: ChatLink["conversations"] };

const terms = { minCopies: 0, timeoutMs: 2000 };

/** Methods reject with LedgerError. */
export class LinkStore {
  readonly #ledger: LedgerApi;
  readonly #erasures: Erasures;
  readonly #seal: Seal;

  constructor(ledger: LedgerApi, erasures: Erasures) {
    this.#ledger = ledger;
    this.#erasures = erasures;
    this.#seal = new Seal(ledger);
  }

  async add(link: ChatLink): Promise<StoredLink> {
    const sealed = await withUsers(link, (user) => this.#seal.seal(user));
    const stored = { ...sealed, conversations: undefined, sequence: undefined, halves: sealed.conversations };
    return { ...link, sequence: await this.#append(keysOf(sealed), stored) };
  }

  named(id: string): Promise<StoredLink[]> {
    return this.#linksWith([nameKeyOf(id)]);
  }

  async ofUser(user: string): Promise<StoredLink[]> {
    return await this.#linksWith(await this.#keysOf("user", user));
  }

  async erase(links: readonly StoredLink[], signal: AbortSignal, series?: ErasureSeries): Promise<void> {
    const sequences = links.flatMap((link) => keysOf(link).map((_, at) => BigInt(link.sequence + at)));
    await erase(series ?? this.#erasures, sequences, "the linked conversations are erased", signal);
  }

  async addUnconfirmed(subject: string, record: UnconfirmedRecord): Promise<void> {
    await this.#append([`unconfirmed:${await this.#seal.seal(digestOf(subject))}`], record);
  }

  async unconfirmedOf(subject: string): Promise<{ record: UnconfirmedRecord; sequence: number }[]> {
    const entries = await this.#read(await this.#keysOf("unconfirmed", subject));
    return entries.map(({ payload, sequence }) => ({
      record: recordIn(payload) as UnconfirmedRecord,
      sequence,
    }));
  }

  async eraseUnconfirmed(sequences: readonly bigint[], signal: AbortSignal): Promise<void> {
    await erase(this.#erasures, sequences, "all nodes have confirmed", signal);
  }

  /** Returns the sequence of the first entry. */
  async #append(keys: readonly string[], value: StoredForm | UnconfirmedRecord): Promise<number> {
    const payload = encodeUtf8(JSON.stringify(value));
    const inputs = keys.map((key) => ({
      key,
      payload,
      metadata: [],
      receivedLamport: 0n,
      idempotencyKey: "",
    }));
    const [first] = await this.#ledger.appendBatch(contextId, inputs, terms);
    return first?.sequence ?? 0;
  }

  /** Returns every key under which a server may have stored records of the subject. */
  async #keysOf(kind: "user" | "unconfirmed", subject: string): Promise<string[]> {
    return [digestOf(subject), ...(await this.#seal.formsOf(digestOf(subject)))].map(
      (form) => `${kind}:${form}`,
    );
  }

  async #linksWith(keys: readonly string[]): Promise<StoredLink[]> {
    return await Array.fromAsync(await this.#read(keys), async ({ payload, key, sequence }) => {
      const { halves: conversations, ...rest } = recordIn(payload) as StoredForm;
      const link = { ...rest, conversations };
      const opened = await withUsers(link, async (user) => (await this.#seal.open(user)) ?? user);
      return { ...opened, sequence: sequence - keysOf(link).indexOf(key) };
    });
  }

  /** Returns the oldest first. */
  async #read(keys: readonly string[]): Promise<Entry[]> {
    const pages = await new OwnContextReader(this.#ledger, contextId).readNew((since) =>
      Promise.all(keys.map((key) => Array.fromAsync(since(key)))),
    );
    return pages
      .flat()
      .flatMap(({ entries }) => entries)
      .sort((a, b) => a.sequence - b.sequence);
  }
}

async function erase(
  erasures: Erasures | ErasureSeries,
  sequences: readonly bigint[],
  reason: string,
  signal: AbortSignal,
): Promise<void> {
  const record = { contextId, by: "converge-ledger", reason, idempotencyKey: "" };
  const ranges = rangesOf(new Set(sequences.toSorted((a, b) => Number(a - b))));
  // The last erasure in a context carries out the records before it.
  for (const range of ranges)
    await erasures[range === ranges.at(-1) ? "erase" : "record"]({ ...record, ...range }, signal);
}

async function withUsers(link: ChatLink, change: (user: string) => Promise<string>): Promise<ChatLink> {
  const conversations = await Array.fromAsync(link.conversations, async (each) => ({
    ...each,
    users: await Array.fromAsync(each.users, change),
  }));
  return { ...link, conversations };
}

function recordIn(payload: Uint8Array): unknown {
  return JSON.parse(decodeUtf8(payload));
}

function keysOf(link: ChatLink): string[] {
  return [
    nameKeyOf(link.conversations[0]?.id ?? ""),
    ...Array.from(usersOfLink(link), (user) => `user:${user}`),
  ];
}

function nameKeyOf(id: string): string {
  return `name:${digestOf(chatNameOf(id))}`;
}
