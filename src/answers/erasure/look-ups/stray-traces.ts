/**
 * A framework may do a part of a turn in a trace that names neither the chat nor the user, as AutoGen's runtime and Agno's memory
 * manager do. Such a trace repeats the question. Another person may have asked the same, so it is named and not erased.
 *
 * @module
 */

import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { openRows } from "../../../indexes/catalog/row-source.ts";
import { Matcher } from "../../../indexes/search/documents/matcher.ts";
import type { Conversation } from "../../../readers/conversation.ts";
import { LedgerPort } from "../../../readers/ledger-port.ts";
import { readLean } from "../../../readers/shared-reading.ts";
import { type ReadingTask, runTask } from "../../../readers/threads/reading-task.ts";
import type { ConversationCall } from "../../conversation-call.ts";
import { ScanReader } from "../../scan-reader.ts";
import type { Plan } from "../model/chat.ts";
import { folderOf } from "../model/names.ts";
import type { ErasurePort } from "../model/port.ts";
import { traceIn } from "../model/reads.ts";
import { contextsWithPhrases, type PhraseQuery } from "./phrases.ts";
import type { NewEntries } from "./new-entries.ts";
import type { TraceNarrowing } from "../../../indexes/catalog/catalog-port.ts";

/** The first words of a user's message, and the arrival of its trace. */
interface Question {
  readonly phrase: string;
  readonly atNs: bigint;
}

const nearNs = 5n * 60_000_000_000n;
/** Greetings and words of consent are shorter. */
const phraseLengthMin = 12;
const phraseWordsMax = 10;
/** A service that has no stray trace for so many questions is taken to make none. */
const probesMax = 6;
const catalogWaitMs = 2000;

export const questionsTask: ReadingTask<string, Promise<Question[]>> = {
  name: "questions",
  async run(call, id) {
    using port = new LedgerPort(call);
    const { conversation } = await readLean(port, id, { cutsAtLimit: true });
    return conversation === undefined ? [] : questionsIn(conversation);
  },
};

/** Takes all plans of an erasure. Rejects with LedgerError. */
export async function straysOf(
  port: ErasurePort,
  call: ConversationCall,
  newEntries: NewEntries,
  plans: readonly Plan[],
): Promise<string[]> {
  const seen = new Set(plans.flatMap((plan) => plan.parts).map(({ contextId }) => contextId));
  const unrelatedAmong = (ids: readonly string[]): Promise<Set<string>> => newEntries.unrelatedAmong(ids, []);
  const leftOutAmong = async (ids: readonly string[]): Promise<Set<string>> =>
    seen.union(await unrelatedAmong(ids.filter((id) => !seen.has(id))));
  const traced = plans.filter(({ source, keepsTraces }) => source === "otel" && keepsTraces !== true);
  const strays: string[] = [];
  for (const [service, ofService] of Map.groupBy(traced, ({ id }) => folderOf(id))) {
    const prefix = service.replace(/[^/]+\/$/, "traces/");
    let probes = (await mayHaveLoneTraces(call, prefix, { ids: [], unrelatedAmong })) ? probesMax : 0;
    for (const { id } of ofService) {
      const questions = probes > 0 ? await questionsOf(call, id) : [];
      if (questions.length === 0) probes -= 1;
      for (const question of questions) {
        if (probes-- <= 0) break;
        const query = { ...queryOf(question, prefix), leftOutAmong };
        for (const contextId of (await contextsWithPhrases(newEntries, query)).contextIds) {
          seen.add(contextId);
          const { conversations, spans } = await traceIn(port, contextId);
          if (conversations.length > 0 || spans.some(({ user }) => user !== undefined)) continue;
          strays.push(contextId);
          probes = Infinity;
        }
      }
    }
  }
  return strays;
}

/** False if every trace with the prefix names a conversation. Phrases cost much more than this question. */
async function mayHaveLoneTraces(
  call: ConversationCall,
  prefix: string,
  traces: TraceNarrowing,
): Promise<boolean> {
  using reader = new ScanReader(call);
  const request = { prefix, by: "main", traces, waitMs: catalogWaitMs, onBacklog: "read-entries" } as const;
  const { view } = await openRows({ ...reader.slot.reading, ledger: call.ledger }, call.catalog, request);
  for await (const page of view?.pages({ order: "id", limit: 1 }) ?? []) if (page.length > 0) return true;
  return view === undefined;
}

async function questionsOf(call: ConversationCall, id: string): Promise<Question[]> {
  using reader = new ScanReader(call);
  return await runTask(questionsTask, reader.reading, id, id);
}

function queryOf({ phrase, atNs }: Question, prefix: string): Omit<PhraseQuery, "leftOutAmong"> {
  const [sinceNs, untilNs] = [atNs - nearNs, atNs + nearNs];
  const selection = { contexts: { id: prefix, isPrefix: true }, filters: [], timeField: "" };
  const matcher = new Matcher({ ...selection, text: `"${phrase}"`, sinceNs, untilNs });
  const [fromMs, throughMs] = [sinceNs, untilNs].map((ns) => Number(ns / 1_000_000n));
  return { prefix, fromMs, throughMs, phrases: [phrase], matches: (entry) => matcher.matches(entry) };
}

function questionsIn({ messages, members }: Conversation): Question[] {
  const arrivals = new Map(members.map(({ contextId, updatedAtNs }) => [contextId, updatedAtNs]));
  return messages.flatMap(({ role, parts, contextId }) => {
    if (role !== "user" || tracePrefixOf(contextId) === undefined) return [];
    const [text = ""] = parts.flatMap((part) => (part.kind === "text" ? [part.text] : []));
    // A backslash stays, and tells that the bytes of entries cannot rule the phrase out.
    const words = text.slice(0, 1000).match(/[\p{L}\p{N}\p{M}'’.,\\]+/gu) ?? [];
    const [phrase, atNs] = [words.slice(0, phraseWordsMax).join(" "), arrivals.get(contextId)];
    return phrase.length < phraseLengthMin || atNs === undefined ? [] : [{ phrase, atNs }];
  });
}
