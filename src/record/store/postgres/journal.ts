/**
 * The journal of groups in PostgreSQL; its SQL is in `migrations/0005-groups.sql`.
 *
 * @module
 */

import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import type { Journal, JournalEvent, JournalReader } from "../../groups/journal-port.ts";
import { StoreError } from "../../ledger/store-port.ts";
import { batched } from "./batched.ts";
import { type Query, records } from "./connection.ts";

type EventRow = [
  n: bigint,
  process: string,
  kind: JournalEvent["kind"],
  id: bigint,
  context: Buffer,
  body: Buffer,
];
type NewEvent = Parameters<Journal["post"]>[0];

const postedMax = 64;
const pageEvents = 256;

export class PostgresJournal implements Journal {
  readonly serverId: string;
  readonly #query: Query;
  readonly #tellOthers: () => void;
  #reader: JournalReader | undefined;
  #epoch: string | undefined;
  #cursor = 0n;
  /** What was deleted before the reader began is not missed. */
  #compactedBefore = 0n;

  constructor(serverId: string, query: Query, tellOthers: () => void) {
    this.serverId = serverId;
    this.#query = query;
    this.#tellOthers = tellOthers;
  }

  follow(reader: JournalReader): void {
    this.#reader = reader;
  }

  async post(event: NewEvent): Promise<void> {
    await this.#post(event);
    await this.#read(undefined);
  }

  servers(): Promise<[string, string][]> {
    return this.#query("SELECT id, description FROM ledger.server ORDER BY since, id");
  }

  /** There may be new events. */
  changed(): void {
    this.#read(undefined).catch((error: unknown) => {
      if (!(error instanceof StoreError)) reportError(error);
    });
  }

  /** One server does this for all. */
  async tidy(): Promise<void> {
    const [row] = await this.#query<[boolean]>("SELECT ledger.tidy_groups()");
    if (row?.[0] !== true) return;
    this.#tellOthers();
    this.changed();
  }

  readonly #post = batched(postedMax, async (events: readonly NewEvent[]) => {
    const posted = records(events, (one) => [
      this.serverId,
      one.kind,
      one.id,
      encodeUtf8(one.contextId),
      one.body,
    ]);
    await this.#query("SELECT ledger.post($1)", posted);
    this.#tellOthers();
    return [];
  });

  readonly #read = batched(Number.POSITIVE_INFINITY, async () => {
    while (this.#reader !== undefined && (await this.#readPage(this.#reader)));
    return [];
  });

  /** Returns whether more may follow. */
  async #readPage(reader: JournalReader): Promise<boolean> {
    const asked = [this.serverId, this.#cursor, pageEvents];
    const [place, ...rows] = await this.#query<EventRow>("SELECT * FROM ledger.events($1, $2, $3)", ...asked);
    const [, epoch, , compacted = 0n] = place ?? [];
    const hasMissed = compacted > this.#cursor && compacted > this.#compactedBefore;
    if (this.#cursor === 0n) {
      this.#epoch = epoch;
      this.#compactedBefore = compacted;
    } else if (epoch !== this.#epoch || hasMissed) {
      this.#cursor = 0n;
      reader.restarted();
      return true;
    }
    let bytes = 0;
    for (const [n, serverId, kind, id, context, body] of rows) {
      this.#cursor = n;
      reader.event({ serverId, kind, id: Number(id), contextId: decodeUtf8(context), body });
      bytes += body.length;
      if (bytes < bytesPerTurn) continue;
      // Members that read as fast as they can must not look slow.
      bytes = 0;
      await Bun.sleep(1);
    }
    return rows.length === pageEvents;
  }
}

const bytesPerTurn = 128 * 1024;
