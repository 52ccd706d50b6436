/**
 * The counts of one sender.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { shortened } from "../../core/json-view.ts";
import {
  type Sender,
  type SenderLack,
  SenderLackSchema,
  SenderSchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { cacheReportOf, noCachedTokens } from "../../readers/formats/otel/sender-guide.ts";
import type { PlacedRecord, Span } from "../../readers/formats/otel/trace.ts";
import type { Lack } from "../../readers/formats/sender-guide.ts";
import { percentDecoded } from "../../readers/formats/values.ts";
import type { ListedContext } from "./folder.ts";
import { UnrelatedSpans } from "./unrelated-spans.ts";

const instrumentationsMax = 32;

export class SenderFacts {
  readonly source: string;
  readonly prefix: string;
  /** As a part of a context id. */
  readonly service: string;
  readonly unrelatedSpans = new UnrelatedSpans();
  lastSeenNs = 0n;
  #conversations = 0;
  #others = 0;
  #tellsCache = false;
  readonly #instrumentations = new Map<string, { name: string; version: string }>();
  readonly #lacks = new Map<string, SenderLack>();
  /** Why its other contexts are no conversations. */
  readonly #reasons = new Map<string, SenderLack>();

  constructor(source: string, prefix: string, service: string) {
    this.source = source;
    this.prefix = prefix;
    this.service = service;
  }

  addConversation(main: ListedContext, lacks: readonly Lack[]): void {
    this.#conversations += 1;
    this.#see(main.changedNs);
    for (const lack of lacks) count(this.#lacks, lack, main);
  }

  /** Takes its spans in one conversation. Some senders leave out a count of 0, so one count in any conversation suffices. */
  addCalls(main: ListedContext, spans: readonly Span[]): void {
    const report = cacheReportOf(spans);
    this.#tellsCache ||= report === "told";
    if (report === "untold") count(this.#lacks, noCachedTokens, main);
  }

  addOther(context: ListedContext, reason?: Lack): void {
    this.#others += 1;
    this.#see(context.changedNs);
    if (reason !== undefined) count(this.#reasons, reason, context);
  }

  /** For a context whose records should be in conversations. */
  addUnread(context: ListedContext, reason: Lack): void {
    this.addOther(context, reason);
    count(this.#lacks, reason, context);
  }

  addRecords(records: readonly PlacedRecord[]): void {
    for (const { instrumentation, timeNs } of records) {
      this.#see(timeNs);
      const [name, version] = [
        shortened(instrumentation.name ?? ""),
        shortened(instrumentation.version ?? ""),
      ];
      if (name !== "" && this.#instrumentations.size < instrumentationsMax)
        this.#instrumentations.set(`${name} ${version}`, { name, version });
    }
  }

  message(sampled: boolean): Sender {
    return create(SenderSchema, {
      source: this.source,
      prefix: this.prefix,
      service: percentDecoded(this.service),
      instrumentations: [...this.#instrumentations]
        .sort(([one], [other]) => (one < other ? -1 : 1))
        .map(([, each]) => each),
      lastSeenNs: this.lastSeenNs,
      conversations: this.#conversations,
      others: this.#others,
      sampled,
      // Beside conversations, health checks and bookkeeping are no fault.
      lacks: [...(this.#conversations > 0 ? this.#lacks : this.#reasons).values()]
        .filter(({ kind }) => kind !== "cache" || !this.#tellsCache)
        .concat(this.unrelatedSpans.lacks()),
    });
  }

  #see(timeNs: bigint): void {
    if (timeNs > this.lastSeenNs) this.lastSeenNs = timeNs;
  }
}

function count(counts: Map<string, SenderLack>, lack: Lack, { id, changedNs }: ListedContext): void {
  const counted = counts.getOrInsertComputed(lack.cause + lack.remedy, () => create(SenderLackSchema, lack));
  counted.count += 1;
  if (changedNs < counted.lastSeenNs) return;
  counted.lastSeenNs = changedNs;
  counted.example = id;
}
