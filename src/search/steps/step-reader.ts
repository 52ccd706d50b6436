/**
 * Reads the steps of conversations for one search, scan or count, with the caller's rights. It keeps those read last.
 *
 * @module
 */

import type { ConversationPort, Member } from "../../conversations/conversation.ts";
import { conversationSegmentOf } from "../../conversations/formats/otel/pointers.ts";
import { ledgerPort } from "../../conversations/ledger-port.ts";
import { conversationIdOf } from "../../conversations/members.ts";
import { readConversation } from "../../conversations/read-conversation.ts";
import type { Entry } from "../../core/entry.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import type { Holder } from "../../core/shared-pool.ts";
import { decodeStored } from "../../ledger/data-loss.ts";
import type { ContextInfo, LedgerApi } from "../../ledger/ledger-api.ts";
import { rowsOf, type StepRow } from "./step-rows.ts";

export interface StepCall {
  readonly ledger: Pick<LedgerApi, "get" | "list">;
  readonly holder: Holder | undefined;
  /** Awaited after each read. */
  readonly pause: () => Promise<void>;
  /** Is told how many bytes the reader has in memory. */
  readonly hold: (bytes: number) => void;
  /** Is told of steps that are missing from the answer. */
  readonly onGap: (text: string, cause: LedgerError) => void;
}

export interface ConversationSteps {
  readonly id: string;
  readonly rows: readonly StepRow[];
  /** By `placeOf`. A tool call is also at the entry of its request. */
  readonly byPlace: ReadonlyMap<string, readonly StepRow[]>;
  /** The other conversations of each shared trace. */
  readonly sharers: ReadonlyMap<string, readonly string[]>;
}

const keptRowsMax = 30_000;
const keptOwnersMax = 10_000;
const rowBytes = 1024;

export function placeOf(contextId: string, sequence: number): string {
  return `${sequence} ${contextId}`;
}

export class StepReader {
  /** Of all reads so far. */
  readonly work = { entries: 0, bytes: 0 };
  readonly #call: StepCall;
  readonly #port: ConversationPort;
  readonly #owners = new Map<string, string | undefined>();
  /** The one used last is the last. */
  readonly #kept = new Map<string, ConversationSteps>();
  #keptRows = 0;
  #heldFrom = 0;

  constructor(call: StepCall) {
    this.#call = call;
    this.#port = ledgerPort(
      {
        get: async (request) => {
          const result = await call.ledger.get(request);
          this.work.entries += result.entries.length;
          for (const { wire } of result.entries) this.work.bytes += wire.length;
          this.#hold();
          return result;
        },
        list: (range) => call.ledger.list(range),
        turns: { share: call.pause },
      },
      {
        onUnanswered: (nodes) => {
          const text = `node ${nodes.join(", ")} did not answer, so parts of conversations may be missing`;
          call.onGap(text, refused("SCAN_INCOMPLETE", text, { remedy: "retry later" }));
        },
      },
    );
  }

  /** Returns the id of the conversation that a context belongs to. */
  async ownerOf(contextId: string): Promise<string | undefined> {
    if (this.#owners.has(contextId)) return this.#owners.get(contextId);
    const owner = await this.#read(contextId, () => conversationIdOf(this.#port, contextId));
    this.#keepOwner(contextId, owner);
    return owner;
  }

  /** Returns the conversations that have steps in a context: several if it is a shared trace. */
  async *conversationsIn(contextId: string): AsyncGenerator<ConversationSteps, void> {
    const owner = await this.ownerOf(contextId);
    if (owner === undefined) return;
    const first = await this.stepsOf(owner);
    yield first;
    for (const sharer of first.sharers.get(contextId) ?? [])
      yield await this.stepsOf((await this.ownerOf(sharer)) ?? sharer);
  }

  async stepsOf(id: string): Promise<ConversationSteps> {
    const steps = this.#kept.get(id) ?? (await this.#readSteps(id));
    if (!this.#kept.delete(id)) this.#keptRows += steps.rows.length + 1;
    for (const [oldest, { rows }] of this.#kept) {
      if (this.#keptRows <= keptRowsMax) break;
      this.#kept.delete(oldest);
      this.#keptRows -= rows.length + 1;
    }
    this.#kept.set(id, steps);
    this.#hold();
    return steps;
  }

  async entryOf({ contextId, sequence }: StepRow): Promise<Entry | undefined> {
    const range = { contextId, key: "", afterSequence: BigInt(sequence - 1), minSequence: 0n, limit: 1 };
    const { entries } = await this.#call.ledger.get({
      ...range,
      maxBytes: 1,
      resumeToken: new Uint8Array(0),
    });
    await this.#call.pause();
    return entries[0] && decodeStored(entries[0]);
  }

  /** Returns the first context with a prefix that the caller may read. */
  async firstContext(prefix: string, startAfter = ""): Promise<ContextInfo | undefined> {
    await this.#call.pause();
    this.work.entries += 1;
    return (await this.#call.ledger.list({ prefix, startAfter, limit: 1 })).contexts[0];
  }

  #keepOwner(contextId: string, owner: string | undefined): void {
    if (this.#owners.size >= keptOwnersMax) this.#owners.clear();
    this.#owners.set(contextId, owner);
  }

  async #readSteps(id: string): Promise<ConversationSteps> {
    const conversation = await this.#read(id, () => readConversation(this.#port, id));
    const members = conversation?.members ?? [];
    const foreign = await this.#foreignTraces(id, members);
    const rows = (conversation ? rowsOf(conversation) : []).filter((row) => !foreign.has(row.contextId));
    const byPlace = new Map<string, StepRow[]>();
    for (const row of rows)
      for (const sequence of new Set([row.sequence, row.requestSequence ?? row.sequence])) {
        const place = placeOf(row.contextId, sequence);
        if (byPlace.get(place)?.push(row) === undefined) byPlace.set(place, [row]);
      }
    const sharers = members.map(({ contextId, sharedWith }) => {
      const names = Map.groupBy(sharedWith, conversationSegmentOf).values();
      return [contextId, [...names.flatMap((ids) => ids.slice(0, 1))]] as const;
    });
    return { id, rows, byPlace, sharers: new Map(sharers) };
  }

  /** Each service of a trace has a context for the conversation. The trace counts for one of them. */
  async #foreignTraces(id: string, members: readonly Member[]): Promise<Set<string>> {
    const foreign = new Set<string>();
    const hasServices = members.some(({ role }) => role === "service");
    for (const { contextId, role, sharedWith } of members) {
      if (!hasServices && sharedWith.length === 0) this.#keepOwner(contextId, id);
      const owner = (hasServices && role === "trace" ? await this.ownerOf(contextId) : undefined) ?? id;
      if (owner !== id && conversationSegmentOf(owner) === conversationSegmentOf(id)) foreign.add(contextId);
    }
    return foreign;
  }

  async #read<Result>(id: string, read: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      const isUnreadable = error.code === "DATA_LOSS" || error.code === "PERMISSION_DENIED";
      if (!isUnreadable && error.facts.reason !== "CONVERSATION_TOO_LARGE") throw error;
      this.#call.onGap(`the steps of ${quote(id)} are missing: ${error.message}`, error);
      return undefined;
    } finally {
      this.#heldFrom = this.work.bytes;
    }
  }

  #hold(): void {
    this.#call.hold(this.#keptRows * rowBytes + this.work.bytes - this.#heldFrom);
  }
}
