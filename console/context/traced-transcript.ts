/**
 * Reads a conversation from its traces and keeps that up to date. Its own context only points to the traces, and does not change when
 * one of them grows, so the traces are polled: the newest ones each time, and the others in turn.
 *
 * @module
 */

import { signal } from "@preact/signals";
import type { ConversationPort } from "../../src/readers/conversation.ts";
import { conversationIdOf } from "../../src/readers/members.ts";
import { joinedChat, readHalves } from "../../src/readers/twins/chat.ts";
import { HeldContexts } from "./held-contexts.ts";
import type { TranscriptState } from "./transcript.ts";

const callsPerPoll = 5;
const newestPolled = 2;
const olderPolled = 4;
/** Each reading parses all traces, so a long conversation lets one call pass for this many of them. */
const tracesPerSkippedCall = 50;
const sliceMs = 20;

export class TracedTranscript {
  readonly state = signal<TranscriptState | undefined>(undefined);
  readonly #contextId: string;
  readonly #halves: readonly string[];
  readonly #held: HeldContexts;
  #idleCalls = 0;
  #polls = 0;
  #needsReading = true;

  /** `halves` has the main contexts of a chat that is also stored, the stored one first. */
  constructor(contextId: string, server: ConversationPort, halves: readonly string[] = []) {
    this.#halves = halves;
    this.#contextId = contextId;
    this.#held = new HeldContexts(server);
  }

  /** `latest` is the size of the conversation's own context. Calls must not overlap. */
  async update(latest: bigint, isInDoubt = false): Promise<void> {
    const before = this.state.peek();
    const skipped = Math.floor((before?.traced?.members.length ?? 0) / tracesPerSkippedCall);
    const isDue =
      ++this.#idleCalls >= (latest === before?.through ? Math.max(callsPerPoll, skipped) : skipped);
    if (!isDue && !isInDoubt) return;
    this.#idleCalls = 0;
    for (const contextId of this.#polled())
      if (await this.#held.hasChanged(contextId)) this.#needsReading = true;
    if (this.#needsReading) await this.#read(latest);
    else if (before && before.through !== latest) this.state.value = { ...before, through: latest };
  }

  /** Includes traces that are no members yet: a replica may have a pointer before the span that confirms it. */
  #polled(): Set<string> {
    const ids = this.#held.contextIds();
    const first = (this.#polls++ * olderPolled) % Math.max(1, ids.length);
    return new Set([
      this.#contextId,
      ...this.#halves,
      ...ids.slice(-newestPolled),
      ...ids.slice(first, first + olderPolled),
    ]);
  }

  async #read(latest: bigint): Promise<void> {
    const held = this.#held;
    let sliceEnd = performance.now() + sliceMs;
    const pause = async (): Promise<void> => {
      if (performance.now() < sliceEnd || globalThis.document?.hidden) return;
      await new Promise((resume) => setTimeout(resume));
      sliceEnd = performance.now() + sliceMs;
    };
    const id = this.#halves[0] ?? (await conversationIdOf(held, this.#contextId)) ?? this.#contextId;
    const {
      members = [],
      users = [],
      spans,
      messages = [],
      caveats = [],
      lacksBeginning = false,
    } = joinedChat(await readHalves(held, [id, ...this.#halves.slice(1)], { marksWithheld: true, pause })) ??
    {};
    // On the page of the stored half, its entries are the page's own, as they are without traces.
    const own = this.#halves[0] === this.#contextId ? members[0] : undefined;
    const erased = members.reduce((sum, member) => sum + member.erased, 0);
    this.#needsReading = false;
    this.state.value = {
      conversation: {
        messages: messages.map((each) =>
          each.contextId === own?.contextId ? { ...each, contextId: "" } : each,
        ),
        users,
        caveats,
        lacksBeginning,
        erased,
        gaps: [],
        updatedAtNs: 0n,
        unreadable: [],
        foreign: own?.foreign ?? [],
        isStale: false,
        size: latest,
      },
      entries: own ? held.entriesOf(own.contextId) : new Map(),
      traced: {
        id,
        members,
        ...(spans && { spans }),
        entries: new Map(members.map(({ contextId }) => [contextId, held.entriesOf(contextId)])),
      },
      damaged: [],
      erasing: 0,
      after: 0n,
      through: latest,
      edition: held.drops + erased,
    };
  }
}
