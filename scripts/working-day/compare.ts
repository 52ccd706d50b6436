/**
 * Compares what the ledger says with the truth. Each function returns the differences, as sentences.
 *
 * @module
 */

import {
  expectedHistory,
  expectedLines,
  expectedSummary,
  markOf,
  sumsOf,
  uncertainLines,
} from "./expected.ts";
import type { Observation, Shown, Usage } from "./observed.ts";
import {
  type Chat,
  conversationIdOf,
  isGone,
  isStored,
  isTraced,
  type ModelCall,
  prices,
  tracedIdOf,
} from "./truth.ts";

/** For the end of the day, when all traces with a rule have expired. */
export function differencesOf(chats: readonly Chat[], seen: Observation): string[] {
  const kept = chats.filter((chat) => !isGone(chat));
  const ids = new Set(chats.map(conversationIdOf));
  return [
    ...seen.gaps.map((gap) => `an answer has a gap: ${gap}`),
    ...[...seen.listed.keys()]
      .filter((id) => !ids.has(id))
      .map((id) => `${id} is listed, but is no chat of the day`),
    ...chats.flatMap((chat) =>
      (isGone(chat) ? remnantsOf(chat, seen) : lossesOf(chat, seen)).map(
        (text) => `${conversationIdOf(chat)}: ${text}`,
      ),
    ),
    ...fieldDifferences("usage", seen.usage, expectedUsage(kept)),
    ...[...Map.groupBy(chats, ({ person }) => person.id)].flatMap(([user, own]) =>
      fieldDifferences(
        `usage of ${user}`,
        seen.usageByUser.get(user),
        expectedUsage(own.filter((chat) => !isGone(chat))),
      ),
    ),
    ...Object.keys(prices).flatMap((model) => {
      const { nanodollars } = sumsOf(callsOf(kept).filter((call) => call.model === model));
      return fieldDifferences(
        `usage of ${model}`,
        { nanodollars: seen.nanodollarsByModel.get(model) ?? 0 },
        { nanodollars },
      );
    }),
  ];
}

export function transcriptDifferences(chat: Chat, shown: Shown | undefined, hasTraces: boolean): string[] {
  if (shown === undefined) return ["show has no message"];
  const summary = expectedSummary(chat, hasTraces);
  const expected = expectedLines(chat);
  const uncertain = uncertainLines(chat);
  return [
    ...fieldDifferences("show", shown.summary, summary),
    ...(["current", "abandoned", "subagent"] as const).flatMap((part) =>
      listDifferences(`${part} messages`, shown.lines[part], { expected: expected[part], uncertain }),
    ),
    ...fieldDifferences("show", shown, { failedParts: summary.failures, problem: "" }),
  ];
}

/** A stored chat's application gets its history from the ledger, so the model's log shows what the ledger gave back. */
export function historyDifferences(chat: Chat): string[] {
  const uncertain = uncertainLines(chat).flatMap(markOf);
  return chat.turns.flatMap(({ calls }, at) =>
    listDifferences(`${conversationIdOf(chat)}: the history of turn ${at + 1}`, calls[0]?.history ?? [], {
      expected: expectedHistory(chat, at),
      uncertain,
    }),
  );
}

function remnantsOf(chat: Chat, seen: Observation): string[] {
  const id = conversationIdOf(chat);
  const places = {
    "the list": seen.listed.has(id),
    show: seen.shown.has(id),
    search: seen.found.get(chat.word)?.length !== 0,
    "an entry": seen.storedWords.has(chat.word),
  };
  const fate = chat.person.isForgotten ? `${chat.person.id} is forgotten` : "it has expired";
  return Object.entries(places).flatMap(([place, hasIt]) => (hasIt ? `${fate}, but ${place} has it` : []));
}

function lossesOf(chat: Chat, seen: Observation): string[] {
  const id = conversationIdOf(chat);
  const shown = seen.shown.get(id);
  const hasTraces = isTraced(chat) && !chat.expires;
  const twins = hasTraces && isStored(chat) ? [tracedIdOf(chat)] : [];
  const stored = { inEntries: seen.storedWords.has(chat.word), inSpans: seen.tracedWords.has(chat.word) };
  return [
    ...transcriptDifferences(chat, shown, hasTraces),
    ...fieldDifferences("the list", seen.listed.get(id), expectedSummary(chat, hasTraces)),
    ...listDifferences("search", seen.found.get(chat.word) ?? [], { expected: [id] }),
    ...listDifferences("joined traces", shown?.twins ?? [], { expected: twins }),
    ...fieldDifferences("its words", stored, { inEntries: true, inSpans: hasTraces }),
  ];
}

function expectedUsage(chats: readonly Chat[]): Usage {
  return { ...sumsOf(callsOf(chats)), conversations: chats.length };
}

function callsOf(chats: readonly Chat[]): ModelCall[] {
  return chats.flatMap(({ turns }) => turns.flatMap(({ calls }) => calls));
}

function fieldDifferences<Fields extends object>(
  place: string,
  seen: NoInfer<Fields> | undefined,
  expected: Fields,
): string[] {
  if (seen === undefined) return [`${place} lacks it`];
  const wrong = (Object.keys(expected) as (keyof Fields & string)[]).filter(
    (name) => seen[name] !== expected[name],
  );
  const texts = wrong.map((name) => `${name} is ${String(seen[name])}, not ${String(expected[name])}`);
  return wrong.length === 0 ? [] : [`${place}: ${texts.join("; ")}`];
}

/** An uncertain item may be missing. If it is there, it must be exact and in its place. */
function listDifferences(
  place: string,
  seen: readonly string[],
  { expected, uncertain = [] }: { expected: readonly string[]; uncertain?: readonly string[] },
): string[] {
  const due = expected.filter((item) => !uncertain.includes(item) || seen.includes(item));
  for (let at = 0; at < Math.max(seen.length, due.length); at += 1)
    if (seen[at] !== due[at])
      return [
        `${place}: item ${at + 1} is ${JSON.stringify(seen[at] ?? null)}, not ${JSON.stringify(due[at] ?? null)}`,
      ];
  return [];
}
