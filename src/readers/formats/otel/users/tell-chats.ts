/**
 * Tells a traced conversation with the user of each turn. The chats of unrelated users are told apart: together, one person's turn
 * would look like an edit or a side call of another's.
 *
 * @module
 */

import { type Caveat, distinctCaveats } from "../../../caveat.ts";
import type { PlacedMessage } from "../../../conversation.ts";
import { noUser } from "../../../message.ts";
import { withoutLoggedCopies } from "../coding-agents/logged-copies.ts";
import { agentSpansAmong, tellSession } from "../coding-agents/tell-session.ts";
import { type Telling, tellSpans, type ToldSpans } from "../messages.ts";
import { caveatsOfProjects } from "../projects.ts";
import type { Span } from "../trace.ts";
import { chatsAmong, interleaved } from "./separate-chats.ts";
import { isScrubbed, sharingCaveatOf } from "./shared-id.ts";
import { ownersOf } from "./span-owners.ts";

/** Takes the result of `spansOfConversation`, and their users. Yields so that the caller can pause. */
export function* tellChats(
  id: string,
  spans: readonly Span[],
  users: readonly string[],
  telling: Telling,
): Generator<void, ToldSpans> {
  telling.kept?.begin();
  if (users.length > 1) return yield* tellSeveralUsers(id, spans, new Set(users), telling);
  const told = yield* tellChat(spans, telling);
  // Nothing tells whose turns these are, but each chat of the application has this id.
  const isShared = users.length === 0 && isScrubbed(id) && told.messages.length > 0;
  return isShared ? { ...told, caveats: [sharingCaveatOf(id), ...told.caveats] } : told;
}

function* tellChat(
  spans: readonly Span[],
  telling: Telling,
  userOf?: (span: Span) => string,
): Generator<void, ToldSpans> {
  const ofAgent = agentSpansAmong(spans);
  if (ofAgent !== undefined) return yield* tellSession(ofAgent, userOf);
  const { traced, logged, caveats } = withoutLoggedCopies(spans);
  const told = yield* tellSpans(traced, userOf, telling);
  if (logged.length === 0) return { ...told, caveats: [...told.caveats, ...caveats] };
  const session = yield* tellSession(logged, userOf);
  return {
    messages: interleaved([told.messages, session.messages]),
    caveats: distinctCaveats([...told.caveats, ...session.caveats, ...caveats]),
  };
}

function* tellSeveralUsers(
  id: string,
  spans: readonly Span[],
  users: ReadonlySet<string>,
  telling: Telling,
): Generator<void, ToldSpans> {
  const traces = [...Map.groupBy(spans, ({ contextId }) => contextId).values()];
  const owners = new Map(traces.flatMap((trace) => [...ownersOf(trace, users)]));
  const [first = noUser, second] = new Set(owners.values());
  // The other users are those of subagents.
  if (second === undefined) return yield* tellChat(spans, telling, () => first);

  const userOf = (span: Span): string => owners.get(span) ?? noUser;
  const chats: (readonly PlacedMessage[])[] = [];
  const caveats: Caveat[] = [];
  for (const own of yield* chatsAmong(spans, owners)) {
    const told = yield* tellChat(own, telling, userOf);
    chats.push(told.messages);
    caveats.push(...told.caveats);
  }
  const isShared = chats.filter((messages) => messages.some(({ user }) => user !== noUser)).length > 1;
  return {
    messages: interleaved(chats),
    caveats: distinctCaveats([
      ...(isShared ? [sharingCaveatOf(id)] : []),
      ...caveats,
      ...caveatsOfProjects(spans),
    ]),
  };
}
