/**
 * Assigns what was read to its senders.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { Sender } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { sentSpansOf } from "../../readers/agents.ts";
import type { Conversation } from "../../readers/conversation.ts";
import type { Sample } from "../../readers/formats/format.ts";
import { type Framework, frameworkFormatOf, frameworks } from "../../readers/formats/formats.ts";
import {
  lackOfAgentLogs,
  noModelCalls,
  onlyLogs,
  traceRemediesOf,
} from "../../readers/formats/otel/sender-guide.ts";
import type { PlacedRecord, Span, Trace } from "../../readers/formats/otel/trace.ts";
import { noKnownFormat, plainGuide } from "../../readers/formats/plain/sender-guide.ts";
import type { Survey } from "./census.ts";
import { folderPathOf, type ListedContext } from "./folder.ts";
import { lacksOf, noMessages, onlySharedData, withheld } from "./lacks.ts";
import { SenderFacts } from "./sender-facts.ts";
import { unrelatedSpansOf } from "./unrelated-spans.ts";

interface Reading {
  readonly changedNs: bigint;
  /** True if the list of conversations has it. */
  readonly isListed: boolean;
  /** True if only its beginning was read. */
  readonly isCut: boolean;
  /** The first entries of the context by which it was found. */
  readonly sample: readonly Sample[];
}

export class Tally {
  /** By the context of each service that was met: whether all that it lists was read. */
  readonly isServiceRead = new Map<string, boolean>();
  readonly #survey: Survey;
  readonly #senders = new Map<string, SenderFacts>();
  /** Contexts that are no conversations. They may belong to a framework whose conversations are read later. */
  readonly #unassigned: (readonly [ListedContext, Framework | undefined])[] = [];

  constructor(survey: Survey) {
    this.#survey = survey;
  }

  addConversation(conversation: Conversation, reading: Reading): void {
    const { id, source } = conversation;
    if (source === "otel") {
      if (reading.isListed) this.#addTraced(conversation, reading);
      return;
    }
    const main = { id, changedNs: reading.changedNs };
    const sender = this.#storeOf(conversation, reading);
    const { remedies } = frameworkFormatOf(source)?.senderGuide ?? plainGuide;
    if (reading.isListed) sender.addConversation(main, lacksOf(conversation, remedies, reading.isCut));
    else sender.addOther(main, noMessages);
  }

  addTrace({ contextId: id, spans, logs }: Trace, isInConversation: boolean): void {
    const unrelated = unrelatedSpansOf(spans);
    const spansByService = Map.groupBy(spans, ({ service }) => service);
    for (const [service, records] of Map.groupBy([...spans, ...logs], (record) => record.service)) {
      const sender = this.#senderOf("otel", tracePrefixOf(id) ?? "", service);
      sender.addRecords(records);
      const trace = { id, changedNs: lastTimeOf(records) };
      const own = spansByService.get(service) ?? [];
      sender.unrelatedSpans.add(trace, own.length, own.filter((span) => unrelated.has(span)).length);
      if (!isInConversation) sender.addOther(trace, spans.length === 0 ? onlyLogs : noModelCalls);
    }
  }

  addWithheldTrace(service: ListedContext): void {
    this.#serviceAt(service.id).addOther(service, withheld);
  }

  /** Returns false unless the context is that of the records' service, or of one of its conversations. */
  addLogs(id: string, logs: readonly PlacedRecord[]): boolean {
    const [first] = logs;
    if (first === undefined) return false;
    const serviceId = id.endsWith(`/${first.service}/${first.named}`) ? parentOf(id) : id;
    if (!serviceId.endsWith(`/${first.service}`)) return false;
    const sender = this.#serviceAt(serviceId);
    sender.addRecords(logs);
    const context = { id, changedNs: lastTimeOf(logs) };
    const ofAgent = serviceId === id ? lackOfAgentLogs(logs) : undefined;
    if (ofAgent === undefined) sender.addOther(context, onlyLogs);
    else sender.addUnread(context, ofAgent);
    return true;
  }

  /** `framework` is the one whose shared state or memory the context holds. */
  addOther(context: ListedContext, framework: Framework | undefined): void {
    this.#unassigned.push([context, framework]);
  }

  /** Returns the senders, the last seen first. */
  senders(): Sender[] {
    this.#assignOthers();
    return [...this.#senders.values()]
      .filter((sender) => this.#isAskedFor(sender))
      .map((sender) => sender.message(this.#isSampled(sender)))
      .sort((one, other) => Number(other.lastSeenNs - one.lastSeenNs));
  }

  /** A conversation counts for each service that has sent one of its calls, or else one of its spans, and for that of its id. */
  #addTraced(conversation: Conversation, { changedNs, isCut }: Reading): void {
    const { id } = conversation;
    const tracePrefix = tracePrefixOf(id);
    const { spans, byService } = sentSpansOf(conversation);
    const senders = new Map<SenderFacts, readonly Span[]>();
    if (tracePrefix === undefined) senders.set(this.#serviceAt(parentOf(id)), []);
    for (const [service, records] of byService) {
      const sender = this.#senderOf("otel", tracePrefix ?? folderPathOf(parentOf(id)), service);
      sender.addRecords(records);
      senders.set(sender, records);
    }
    const lacks = lacksOf(conversation, traceRemediesOf(spans), isCut);
    for (const [sender, records] of senders) {
      sender.addConversation({ id, changedNs }, lacks);
      sender.addCalls({ id, changedNs }, records);
    }
  }

  /** Other data is grouped by the first folder below the prefix that was asked for. */
  #assignOthers(): void {
    const sources = new Set(this.#senders.values().map(({ source }) => source));
    for (const [context, framework] of this.#unassigned.splice(0)) {
      const { id } = context;
      const prefix = id.slice(0, id.indexOf("/", this.#survey.prefix.length) + 1) || folderPathOf(id);
      const beside = this.#frameworkBeside(id);
      if (beside !== undefined) beside.addOther(context);
      else if (framework === undefined) this.#senderOf("", prefix, "").addOther(context, noKnownFormat);
      else
        this.#senderOf(framework, prefix, "").addOther(
          context,
          sources.has(framework) ? undefined : onlySharedData,
        );
    }
  }

  #storeOf({ source, id }: Conversation, { sample }: Reading): SenderFacts {
    const { ownPart, showsUserFolder } = frameworkFormatOf(source)?.senderGuide ?? {};
    const isOfUser = showsUserFolder !== undefined && sample.some(showsUserFolder);
    const path = folderPathOf(isOfUser ? parentOf(id) : ownPart === undefined ? id : id.replace(ownPart, ""));
    const crowded = this.#survey.root.chainTo(path).find((folder) => folder.path !== "" && folder.isCrowded);
    return this.#senderOf(source, crowded?.path ?? path, "");
  }

  #serviceAt(contextId: string): SenderFacts {
    const prefix = folderPathOf(contextId);
    return this.#senderOf("otel", prefix, contextId.slice(prefix.length));
  }

  #senderOf(source: string, prefix: string, service: string): SenderFacts {
    return this.#senders.getOrInsertComputed(
      `${source} ${prefix}${service}`,
      () => new SenderFacts(source, prefix, service),
    );
  }

  /** Returns the sender whose adapter keeps such a context beside its conversations. */
  #frameworkBeside(contextId: string): SenderFacts | undefined {
    for (const [source, { senderGuide }] of Object.entries(frameworks)) {
      const sender =
        senderGuide.ownPart && this.#senders.get(`${source} ${contextId.replace(senderGuide.ownPart, "")}`);
      if (sender !== undefined) return sender;
    }
    return undefined;
  }

  /** A trace may have records of other services and of earlier times. */
  #isAskedFor({ source, prefix, service, lastSeenNs }: SenderFacts): boolean {
    const { prefix: asked, sinceNs } = this.#survey;
    const paths = source === "otel" ? [`${prefix}${service}/`, `${prefix}traces/`] : [prefix];
    return lastSeenNs >= sinceNs && paths.some((path) => path.startsWith(asked) || asked.startsWith(path));
  }

  #isSampled({ source, prefix, service }: SenderFacts): boolean {
    const isRead = source === "otel" ? this.isServiceRead.get(prefix + service) : undefined;
    if (isRead !== undefined) return !isRead;
    const { root } = this.#survey;
    return prefix === "" ? root.hasOwnUnread : (root.chainTo(prefix).at(-1) ?? root).hasUnread;
  }
}

function parentOf(contextId: string): string {
  return folderPathOf(contextId).slice(0, -1);
}

function lastTimeOf(records: readonly PlacedRecord[]): bigint {
  return records.reduce((last, { timeNs }) => (timeNs > last ? timeNs : last), 0n);
}
