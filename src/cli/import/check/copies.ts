/**
 * Records without ids are known by their input and their place in it. So a file that was moved, copied or sorted anew would be
 * stored again.
 *
 * @module
 */

import { hash } from "node:crypto";
import { idempotentId } from "../../../core/entry-id.ts";
import { quote } from "../../../core/errors.ts";
import type { Session } from "../../session.ts";
import { hasher } from "../context-index.ts";
import { DigestTable } from "../digest-table.ts";
import type { ImportedEntry } from "../entry-maker.ts";
import { hasEntries } from "../is-stored.ts";
import { type Claims, digestOf, type Input } from "./claims.ts";

type Reading = Pick<Session, "client" | "signal">;

/** Bounds the time and the memory for a context that collects many files. */
const comparedEntriesMax = 200_000n;

/** The newest entries of a context. */
export class StoredPayloads {
  size = 0;
  readonly #places = new DigestTable();
  readonly #entryIds = new DigestTable();

  static async read({ client, signal }: Reading, contextId: string): Promise<StoredPayloads> {
    const stored = new StoredPayloads();
    const { latestSequence } = await client.describe(contextId, { signal });
    const after = latestSequence > comparedEntriesMax ? latestSequence - comparedEntriesMax : 0n;
    for await (const { id, key, payload, erased } of client.get(contextId, { after, signal })) {
      if (erased !== undefined) continue;
      const digest = payloadDigest(key, payload);
      stored.#places.set(digest, stored.#places.get(digest) ?? stored.size);
      if (/^[\da-f]{32}$/.test(id)) stored.#entryIds.set(id, 0);
      stored.size += 1;
    }
    return stored;
  }

  /** Returns the number of the first equal entry, from 0. */
  placeOf({ key, payload, formerJson }: ImportedEntry): number | undefined {
    const place = this.#places.get(payloadDigest(key, payload));
    return (
      place ??
      (formerJson === undefined ? undefined : this.#places.get(payloadDigest(key, Buffer.from(formerJson))))
    );
  }

  hasKeyOf({ contextId, idempotencyKey }: ImportedEntry): boolean {
    return this.#entryIds.get(idempotentId(contextId, idempotencyKey, hasher)) !== undefined;
  }
}

/** Compares the records of one input with those that its context has from other inputs. */
export class CopyCheck {
  readonly #stored: StoredPayloads;
  /** True for the messages of one conversation, in which equal words are usual. */
  readonly #isChat: boolean;
  readonly #foundPlaces = new Set<number>();
  #count = 0;
  #found = 0;
  #beginsAlike = false;
  #hasFoundMoment = false;
  #isContinued = false;

  constructor(stored: StoredPayloads, isChat: boolean) {
    this.#stored = stored;
    this.#isChat = isChat;
  }

  /** Logs may share a few lines, but hardly half of them, or one with its time of day. */
  get isCopy(): boolean {
    if (this.#isContinued || this.#found === 0) return false;
    if (this.#hasFoundMoment || this.#isChat) return this.#hasFoundMoment || this.#beginsAlike;
    const { size } = this.#stored;
    const isEqual = this.#found === this.#count && this.#count === size;
    const { size: shared } = this.#foundPlaces;
    return isEqual || ((shared > 1 || this.#beginsAlike) && 2 * shared >= Math.min(this.#count, size));
  }

  /** Call it for each record, in order. */
  see(entry: ImportedEntry): void {
    this.#count += 1;
    const place = this.#isContinued ? undefined : this.#stored.placeOf(entry);
    if (place === undefined) return;
    this.#isContinued = this.#stored.hasKeyOf(entry);
    this.#found += 1;
    this.#foundPlaces.add(place);
    this.#beginsAlike ||= this.#count === 1 && place === 0;
    this.#hasFoundMoment ||= entry.metadata["time"]?.includes(":") === true;
  }
}

/** Throws an Error if two inputs of the command are copies of each other, and have records without ids. */
export function checkEqualInputs(inputs: Iterable<Input>): void {
  const seen = new Map<string, Input>();
  for (const input of inputs) {
    const { label, sourceId, first, digest } = input;
    if (!first.isKnownByPlace) continue;
    const earlier = seen.getOrInsert(`${digest} ${first.contextId.replace(folderEnding(input), "")}`, input);
    if (earlier.sourceId !== sourceId)
      throw new Error(
        `${label} has the same records as ${earlier.label}; leave one out, or import it alone with --source NAME to store both`,
      );
  }
}

/** Chats without ids are numbered below a folder that the path of their file gives. Throws an Error if another such folder begins alike. */
export async function checkNumberedChats(
  reading: Reading,
  input: Input,
  { byContext }: Claims,
): Promise<void> {
  const { contextId } = input.first;
  const [stem = "", rest] = contextId.split(folderEnding(input));
  if (rest === undefined || (await hasEntries(reading, contextId))) return;
  const { client, signal } = reading;
  const limit = byContext.get(contextId)?.[0]?.entries ?? 1;
  for await (const { contextId: other } of client.list({ prefix: `${stem}-`, signal })) {
    if (other.length !== contextId.length || !other.endsWith(`/${rest}`)) continue;
    const stored = await Array.fromAsync(client.get(other, { limit, signal }));
    if (stored.reduce(digestOf, 0n) === input.firstDigest)
      throw new Error(
        `${input.label} begins with the chat that another file has stored in ${quote(other)}. If it is that file, give --source with its former full path; otherwise give --source with a new name`,
      );
  }
}

function folderEnding({ sourceId }: Input): string {
  return `-${sourceId.slice(0, 8)}/`;
}

function payloadDigest(key: string, payload: Uint8Array): string {
  return hash("sha256", Buffer.concat([Buffer.from(`${key}\0`), payload]));
}
