/**
 * Divides the spans of an id that unrelated users share into their chats, and puts the messages of these into one order.
 *
 * @module
 */

import type { PlacedMessage } from "../../../conversation.ts";
import type { Span } from "../trace.ts";
import { byStart } from "../turns/operations.ts";
import { Repeats } from "./repeats.ts";
import { several, valuesBelow } from "./span-owners.ts";

/** A user, or the spans of one trace that have none. */
type Party = string | { readonly trace: string };

const withoutUser: Party = { trace: "" };
/** The kinds whose contents are neither a history nor an answer. */
const toolKinds: ReadonlySet<string> = new Set(["tool", "embedding", "retriever", "reranker"]);

/**
 * Returns the spans of each chat, in their order. All turns that belong with no user are one chat. Yields after each span, so that
 * the caller can pause.
 */
export function* chatsAmong(
  spans: readonly Span[],
  owners: ReadonlyMap<Span, string>,
): Generator<void, Span[][]> {
  const traces = new Map(spans.map(({ contextId }) => [contextId, { trace: contextId }]));
  const partyOf = (span: Span): Party => owners.get(span) ?? traces.get(span.contextId) ?? withoutUser;
  const partiesBelow = valuesBelow(spans, partyOf);
  const repeats = new Repeats<Party>();
  for (const span of spans.toSorted(byStart))
    if (span.kind === "llm" || (!toolKinds.has(span.kind) && partiesBelow.get(span) !== several))
      yield repeats.add(span, partyOf(span));

  const groups = new PartyGroups();
  for (const [one, other] of repeats.links()) groups.join(one, other);
  const chatOf = (span: Span): Party => {
    const leader = groups.leaderOf(partyOf(span));
    return typeof leader === "string" ? leader : withoutUser;
  };
  const chatsBelow = valuesBelow(spans, chatOf);
  const usageBelow = valuesBelow(spans, ({ tokens, ownUsage }) => (tokens ?? ownUsage) && true);
  // The span of a batch would repeat the usage and the messages of its parts.
  const isOfOneChat = (span: Span): boolean =>
    span.kind === "llm" ||
    toolKinds.has(span.kind) ||
    (span.ownUsage !== undefined && !usageBelow.has(span)) ||
    (chatsBelow.get(span) ?? chatOf(span)) === chatOf(span);
  return [...Map.groupBy(spans.filter(isOfOneChat), chatOf).values()];
}

/** Disjoint sets. The leader of a set with a user is a user. */
class PartyGroups {
  readonly #leaders = new Map<Party, Party>();

  leaderOf(party: Party): Party {
    const path: Party[] = [];
    let leader = party;
    for (let next; (next = this.#leaders.get(leader)) !== undefined; leader = next) path.push(leader);
    for (const member of path) this.#leaders.set(member, leader);
    return leader;
  }

  join(one: Party, other: Party): void {
    const [first, second] = [this.leaderOf(one), this.leaderOf(other)];
    if (first === second) return;
    if (typeof first === "string") this.#leaders.set(second, first);
    else this.#leaders.set(first, second);
  }
}

/** Orders whole turns by time, and keeps the order of each chat. */
export function interleaved(chats: readonly (readonly PlacedMessage[])[]): PlacedMessage[] {
  const turns: { readonly timeNs: bigint; readonly messages: PlacedMessage[] }[] = [];
  for (const messages of chats) {
    let turn: (typeof turns)[number] | undefined;
    let previous: PlacedMessage | undefined;
    for (const message of messages) {
      const beginsTurn = message.role === "user" && previous?.role !== "user" && previous?.role !== "system";
      if (turn === undefined || beginsTurn) {
        const { timeNs = 0n } = message;
        turn = { timeNs: turn !== undefined && turn.timeNs > timeNs ? turn.timeNs : timeNs, messages: [] };
        turns.push(turn);
      }
      turn.messages.push(message);
      previous = message;
    }
  }
  return turns.sort((a, b) => Number(a.timeNs - b.timeNs)).flatMap(({ messages }) => messages);
}
