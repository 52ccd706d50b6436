/**
 * The histories of Pydantic AI as a tree: each stored message names its parent. A history that changes is stored again from
 * the changed message, and its copies usually keep their times.
 *
 * @module
 */

import type { Message, StoredMessage } from "../../message.ts";
import { hasSameContent, insertedMax } from "../history/alignment.ts";
import {
  bytesOf,
  compare,
  firstOf,
  identify,
  markInserted,
  type Occurrence,
  overheadBytes,
  Timeline,
} from "../history/timeline.ts";

/** A request or a response. */
export interface Link {
  readonly parent: Link | undefined;
  /** The id of the first link of its history. */
  readonly rootId: string;
  readonly lacksBeginning: boolean;
  readonly runId: string | undefined;
  readonly occurrences: readonly Occurrence[];
  /** The instructions and the reader's notices, which are not compared. */
  readonly remarks: Occurrence[];
  /** The last link of the history that was current when this one was stored. */
  readonly previous: Link | undefined;
}

interface Instructions {
  readonly agent: string | undefined;
  /** Is equal for the same text. */
  readonly key: string;
  /** Is called only if the agent's last request had another text. */
  readonly message: () => StoredMessage;
}

interface ShownInstructions {
  readonly key: string;
  readonly occurrence: Occurrence;
}

export interface NewLink {
  readonly id: string;
  readonly parentId: string | undefined;
  readonly runId: string | undefined;
  readonly previous: Link | undefined;
  readonly instructions: Instructions | undefined;
  /** They stand before the messages. */
  readonly notices: readonly StoredMessage[];
  readonly messages: readonly Pick<Occurrence, "message" | "id">[];
}

/** A new version is compared with so many links more than it has, which keeps the work linear. */
const furtherLinks = 64;

export class MessageTree {
  readonly #timeline = new Timeline();
  readonly #links = new Map<string, Link>();
  /** The first and the newest wording of each message, by its id. */
  readonly #wordings = new Map<string | undefined, readonly Occurrence[]>();
  /** Every request repeats its instructions. These are the latest of each agent. */
  readonly #instructions = new Map<string | undefined, ShownInstructions>();
  /** By the id of the request's message, for a history that is stored again. */
  readonly #instructionsOfRequests = new Map<string | undefined, ShownInstructions>();
  /** The unsettled links, each the parent of the next. */
  #added: Link[] = [];
  #addedBytes = 0;
  #keptBytes = 0;

  get keptBytes(): number {
    return this.#keptBytes;
  }

  get(id: string | undefined): Link | undefined {
    return id === undefined ? undefined : this.#links.get(id);
  }

  add({ id, parentId, runId, previous, instructions, notices, messages }: NewLink): Link {
    const parent = this.get(parentId);
    if (parent !== this.#added.at(-1)) this.settle();
    const remarks = notices.map((notice) => this.#occur(notice));
    if (instructions !== undefined)
      remarks.push(this.#instructionsOf(instructions, messages.find((said) => said.id)?.id));
    const link: Link = {
      parent,
      rootId: parent?.rootId ?? id,
      lacksBeginning: parent?.lacksBeginning ?? parentId !== undefined,
      runId,
      occurrences: messages.map((said) => this.#occur(said.message, said.id)),
      remarks,
      previous: this.#added.length > 0 ? this.#added[0]?.previous : previous,
    };
    this.#links.set(id, link);
    this.#added.push(link);
    return link;
  }

  addNotice(link: Link, notice: StoredMessage): void {
    link.remarks.push(this.#occur(notice));
  }

  /** Ends a version of the history. */
  settle(): void {
    this.#compare();
    for (const occurrence of this.#timeline.unsettled)
      if (occurrence.id !== undefined && occurrence.copied === undefined)
        this.#wordings.set(occurrence.id, [firstOf(occurrence), occurrence]);
    this.#timeline.settle();
    this.#added = [];
    this.#addedBytes = 0;
  }

  /** `markOfUnrelated` is for the messages of histories that share nothing with that of `head`. */
  messages(head: Link | undefined, markOfUnrelated: Message["dropped"]): StoredMessage[] {
    this.#compare();
    const current = chainOf(head);
    if (current.length === this.#links.size) return this.#timeline.messages(() => undefined);
    const marks = new Map<Occurrence, Message["dropped"]>();
    const mark = (links: Iterable<Link>, dropped: Message["dropped"]): void => {
      for (const { remarks, occurrences } of links) {
        for (const remark of remarks) marks.set(remark, dropped);
        for (const occurrence of occurrences) marks.set(firstOf(occurrence), dropped);
      }
    };
    const forerunners = this.#forerunnersOf(head);
    const roots = new Set(Array.from(forerunners, ({ rootId }) => rootId));
    mark(
      [...this.#links.values()].filter(({ rootId }) => roots.has(rootId)),
      "branch",
    );
    mark(forerunners, "removed");
    mark(current, undefined);
    return this.#timeline.messages((first) => {
      if (first.message.agent !== undefined) return undefined;
      return marks.has(first) ? marks.get(first) : markOfUnrelated;
    });
  }

  /** Returns the links that led to `head`: its history, and the histories that this one has shortened or summarised. */
  #forerunnersOf(head: Link | undefined): Set<Link> {
    const homes = new Map<Occurrence | undefined, Link>();
    for (const link of this.#links.values())
      for (const occurrence of link.occurrences) homes.set(occurrence, link);
    const links = new Set(head === undefined ? [] : [head]);
    for (const { parent, previous, occurrences } of links) {
      const summarises = occurrences.some(({ role, message }) => (role ?? message.role) === "summary");
      for (const link of [parent, homes.get(occurrences.at(-1)?.original), summarises ? previous : undefined])
        if (link !== undefined) links.add(link);
    }
    return links;
  }

  #compare(): void {
    const [first] = this.#added;
    if (first === undefined) return;
    const replaced = chainOf(first.previous, first.parent, this.#added.length + furtherLinks);
    const after = this.#added.flatMap(({ occurrences }) => occurrences);
    compare(
      replaced.flatMap(({ occurrences }) => occurrences),
      after,
    );
    // A message may also come back from an older history.
    for (const occurrence of after) {
      const known = this.#wordings.get(occurrence.id)?.find((wording) => hasSameContent(wording, occurrence));
      if (known !== undefined) identify(occurrence, known);
    }
    for (const [at, link] of this.#added.entries())
      markInserted(insertedBefore(link, this.#added.slice(Math.max(at - insertedMax, 0), at)));
  }

  #occur(message: StoredMessage, id?: string): Occurrence {
    this.#addedBytes += bytesOf(message);
    const bytes = this.#timeline.settledBytes + this.#addedBytes + this.#links.size * overheadBytes;
    this.#keptBytes = Math.max(this.#keptBytes, bytes);
    return this.#timeline.add(message, id);
  }

  #instructionsOf({ agent, key, message }: Instructions, requestId: string | undefined): Occurrence {
    const ofCopy = this.#instructionsOfRequests.get(requestId);
    if (ofCopy?.key === key) return ofCopy.occurrence;
    const last = this.#instructions.get(agent);
    const shown = last?.key === key ? last : { key, occurrence: this.#occur(message()) };
    this.#instructions.set(agent, shown);
    if (requestId !== undefined) this.#instructionsOfRequests.set(requestId, shown);
    return shown.occurrence;
  }
}

/** Parts have no ids, but times in microseconds. A system prompt, or a response that the application has made up, may get a new time in each run. */
export function idOfMessage({ role, timeNs, model, responseId, parts: [part] }: Message): string | undefined {
  if (role === "system" || (role === "assistant" && model === undefined)) return undefined;
  return `${role} ${timeNs} ${part?.kind === "result" ? part.callId : (responseId ?? "")}`;
}

/** Returns the last `countMax` links after `base` that lead to `last`, oldest first. */
function chainOf(last: Link | undefined, base?: Link, countMax = Infinity): Link[] {
  const chain: Link[] = [];
  for (let link = last; link !== undefined && link !== base && chain.length < countMax; link = link.parent)
    chain.push(link);
  return chain.toReversed();
}

/** A history processor runs after the question was asked, so its messages are younger than the question that they precede. */
function insertedBefore({ runId, occurrences }: Link, earlier: readonly Link[]): Occurrence[] {
  const askedNs = occurrences.find(({ message }) => message.role === "user")?.message.timeNs;
  if (earlier.length === 0 || runId === undefined || askedNs === undefined) return [];
  const isInserted = (link: Link): boolean =>
    link.runId !== runId &&
    link.occurrences.every(
      ({ message, original }) => original === undefined && (message.timeNs ?? 0n) > askedNs,
    );
  const kept = earlier.findLastIndex((link) => !isInserted(link));
  const inserted = earlier.slice(kept + 1);
  // Half a run that seems younger tells of two clocks, and not of a processor.
  const splitsRun = inserted[0]?.runId !== undefined && inserted[0].runId === inserted[0].parent?.runId;
  return splitsRun ? [] : inserted.flatMap((link) => link.occurrences);
}
