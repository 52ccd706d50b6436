/**
 * A framework may do a part of a turn in a trace that names neither the chat nor the user, as AutoGen's runtime and Agno's memory
 * manager do. Such a trace repeats the question. Another person may have asked the same, so it is named and not erased.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { Conversation } from "../conversation.ts";
import { readTrace } from "../read-context.ts";
import type { Chat } from "./chats.ts";
import type { Stay } from "./parts.ts";
import type { ErasurePort, Question } from "./port.ts";
import type { Erasure } from "./request.ts";

/** A service that has no stray trace for so many questions is taken to make none. */
const probesMax = 6;
const nearNs = 5n * 60_000_000_000n;
const hitsMax = 100;
/** Greetings and words of consent are shorter. */
const phraseLengthMin = 12;
const why = "names no conversation, and repeats a question of the chat at its time";

export function questionsIn({ messages, members }: Conversation): Question[] {
  const arrivals = new Map(members.map(({ contextId, updatedAtNs }) => [contextId, updatedAtNs]));
  return messages.flatMap(({ role, parts, contextId }) => {
    const text = role === "user" ? parts.find((part) => part.kind === "text")?.text : undefined;
    const phrase =
      text
        ?.slice(0, 200)
        .match(/[\p{L}\p{N}\p{M}'’.,]+/gu)
        ?.slice(0, 8)
        .join(" ") ?? "";
    const [prefix, atNs] = [tracePrefixOf(contextId), arrivals.get(contextId)];
    if (phrase.length < phraseLengthMin || prefix === undefined || atNs === undefined) return [];
    return [{ phrase, prefix: `${prefix}traces/`, sinceNs: atNs - nearNs, untilNs: atNs + nearNs }];
  });
}

export async function withStrayTraces({ port, notices }: Erasure, chats: readonly Chat[]): Promise<Chat[]> {
  const search = new StraySearch(port, chats);
  return await Array.fromAsync(chats, async (chat) => {
    const stays: Stay[] = [...chat.stays];
    try {
      for (const { id, source, keepsTraces } of chat.plans)
        if (source === "otel" && keepsTraces !== true)
          for await (const contextId of search.straysOf(id)) stays.push({ contextId, why });
    } catch {
      port.signal.throwIfAborted();
      notices.add('traces that name no conversation were not searched; "dump --text WORDS" finds them');
    }
    return { ...chat, stays };
  });
}

class StraySearch {
  readonly #port: ErasurePort;
  readonly #seen: Set<string>;
  /** By service. */
  readonly #probes = new Map<string, { left: number }>();

  constructor(port: ErasurePort, chats: readonly Chat[]) {
    const parts = chats.flatMap(({ plans }) => plans.flatMap((plan) => plan.parts));
    this.#port = port;
    this.#seen = new Set(parts.map(({ contextId }) => contextId));
  }

  async *straysOf(id: string): AsyncGenerator<string, void> {
    const port = this.#port;
    const probes = this.#probes.getOrInsert(id.slice(0, id.lastIndexOf("/")), { left: probesMax });
    if (probes.left === 0) return;
    for (const question of (await port.questionsOf?.(id)) ?? []) {
      for (const { contextId } of (await port.search(`"${question.phrase}"`, hitsMax, question)).hits) {
        if (!(await this.#isNewStray(contextId))) continue;
        probes.left = Infinity;
        yield contextId;
      }
      probes.left -= 1;
      if (probes.left === 0) return;
    }
  }

  async #isNewStray(contextId: string): Promise<boolean> {
    if (this.#seen.has(contextId)) return false;
    this.#seen.add(contextId);
    const { conversations, spans } = await this.#port.read((outlines) => readTrace(outlines, contextId));
    return conversations.length === 0 && spans.every(({ user }) => user === undefined);
  }
}
