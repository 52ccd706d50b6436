/**
 * Reads contexts for the list of senders, each conversation and each trace once.
 *
 * @module
 */

import { LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { decodeStored } from "../../record/ledger/data-loss.ts";
import { getDefaults } from "../../record/ledger/ledger-api.ts";
import type { ConversationPort } from "../../readers/conversation.ts";
import { traceOfService } from "../../readers/formats/otel/pointers.ts";
import { sharingFrameworkOf } from "../../readers/formats/recognise.ts";
import { entryMessageOf, type LedgerPort } from "../../readers/ledger-port.ts";
import { conversationIdOf, sampleOf, unlessDenied } from "../../readers/members.ts";
import { type ContextReads, readTrace } from "../../readers/read-context.ts";
import { readConversation } from "../../readers/read-conversation.ts";
import { isSaid, summaryOf } from "../../readers/summary.ts";
import type { Survey } from "./census.ts";
import type { ListedContext } from "./folder.ts";
import type { Tally } from "./tally.ts";

/** Yields after each read, so that another sender can have its turn. */
export type Reads = AsyncGenerator<void, void>;

const serviceBytesMax = 256 * 1024;

export class Sampler {
  readonly #survey: Survey;
  readonly #tally: Tally;
  /** By the id of each conversation that was read: whether the list of conversations has it. */
  readonly #isListed = new Map<string, boolean>();
  readonly #visited = new Set<string>();

  constructor(survey: Survey, tally: Tally) {
    this.#survey = survey;
    this.#tally = tally;
  }

  /** Reads a context, and then the traces that it lists if it is a service. Throws only what ends the whole call. */
  async *readsOf(context: ListedContext): Reads {
    if (this.#visited.has(context.id)) return;
    const service = await this.#visit(context);
    if (service === undefined) yield;
    for (const trace of service?.traces ?? []) {
      if (this.#visited.has(trace.id)) continue;
      await this.#visit(trace, context.id);
      yield;
    }
    if (service !== undefined && !service.hasOlder) this.#tally.isServiceRead.set(context.id, true);
  }

  /** A failure becomes a gap. `listedBy` is the service that points to the context. */
  async #visit(context: ListedContext, listedBy?: string): Promise<ServiceTraces | undefined> {
    const { reader, gaps } = this.#survey;
    this.#visited.add(context.id);
    try {
      return await this.#read(context, listedBy);
    } catch (error) {
      if (reader.slot.mustPause) await reader.slot.pause();
      if (
        error instanceof LedgerError &&
        (error.code === "UNAUTHENTICATED" || error.facts.reason === "OVERLOADED")
      )
        throw error;
      const problem = error instanceof LedgerError ? error.message : "its entries cannot be decoded";
      gaps.add(`${quote(context.id)} was not read: ${problem}`);
      return undefined;
    } finally {
      reader.release();
    }
  }

  async #read(context: ListedContext, listedBy: string | undefined): Promise<ServiceTraces | undefined> {
    const isTrace = tracePrefixOf(context.id) !== undefined;
    const service = isTrace ? undefined : await this.#readService(context.id);
    if (service !== undefined) return service;
    const sample = await unlessDenied(sampleOf(this.#survey.reader, context.id));
    if (sample !== undefined) await this.#readContext(context, sample);
    else if (listedBy !== undefined) this.#tally.addWithheldTrace({ ...context, id: listedBy });
    return undefined;
  }

  /** A service is told by its newest entries, since millions of the first may have expired. */
  async #readService(id: string): Promise<ServiceTraces | undefined> {
    const { entries, hasOlder } = await this.#newest(id, "trace");
    const traces = entries.flatMap((entry): ListedContext[] => {
      const trace = traceOfService(id, entry);
      return trace === undefined ? [] : [{ id: trace, changedNs: entry.appendedAtNs }];
    });
    if (traces.length === 0) return undefined;
    this.#tally.isServiceRead.set(id, false);
    await this.#readLogs(id);
    return { traces, hasOlder };
  }

  async #readContext(context: ListedContext, sample: readonly Entry[]): Promise<void> {
    const { id } = context;
    const port = this.#port(id);
    const conversationId = await conversationIdOf(port, id);
    if (conversationId !== undefined) {
      const trace = tracePrefixOf(id) === undefined ? undefined : await readTrace(port, id);
      const isListed = await this.#readConversation({ ...context, id: conversationId }, sample);
      if (trace !== undefined) this.#tally.addTrace(trace, isListed);
    } else if (!(await this.#readLogs(id)) && sample.some((entry) => traceOfService(id, entry) === undefined))
      this.#tally.addOther(context, sharingFrameworkOf(sample));
  }

  async #readConversation(main: ListedContext, sample: readonly Entry[]): Promise<boolean> {
    const known = this.#isListed.get(main.id);
    if (known !== undefined) return known;
    const port = this.#port(main.id);
    const conversation = await readConversation(port, main.id, this.#survey.reader.options);
    if (conversation === undefined) return false;
    const isListed =
      conversation.messages.some(isSaid) || port.isCut || summaryOf(conversation).problem !== "";
    this.#isListed.set(main.id, isListed);
    if (port.isCut) this.#survey.gaps.add("of large conversations, only the beginning was read");
    this.#tally.addConversation(conversation, {
      changedNs: main.changedNs,
      isListed,
      isCut: port.isCut,
      sample,
    });
    return isListed;
  }

  /** Returns false if the context has no log records of a service. */
  async #readLogs(id: string): Promise<boolean> {
    const { entries } = await this.#newest(id, "log");
    const { spans, logs } = await readTrace(portOf(entries.toReversed(), this.#survey.reader), id);
    return this.#tally.addLogs(id, [...logs, ...spans]);
  }

  /** Returns the newest entries of the period that have a key, the newest first. */
  async #newest(contextId: string, key: string): Promise<{ entries: Entry[]; hasOlder: boolean }> {
    const { ledger, reader, sinceNs } = this.#survey;
    const limit = limits.senderSampleMax;
    const range = { contextId, key, newestFirst: true, limit, maxBytes: serviceBytesMax };
    const page = await ledger.get({ ...getDefaults, ...range, holder: reader.slot.holder });
    const entries = page.entries
      .map((stored) => entryMessageOf(decodeStored(stored)))
      .filter(({ appendedAtNs }) => appendedAtNs >= sinceNs);
    const isFull = page.more || page.entries.length === limit;
    return { entries, hasOlder: isFull && entries.length === page.entries.length };
  }

  #port(id: string): ContextReads {
    return this.#survey.reader.reads(id, { bytes: limits.senderKeptBytesMax, cutsAtLimit: true });
  }
}

/** The newest traces of a service. */
interface ServiceTraces {
  readonly traces: readonly ListedContext[];
  readonly hasOlder: boolean;
}

function portOf(entries: readonly Entry[], reader: LedgerPort): ConversationPort {
  return {
    attributeNames: () => reader.attributeNames(),
    async *contexts() {},
    async *entries() {
      yield* entries;
    },
  };
}
