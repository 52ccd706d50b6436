import { entryOf } from "../../core/erasure.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { type ConversationSource, sampleEntries } from "../../readers/conversation.ts";
import { isLogOfConversation } from "../../readers/formats/otel/logged-calls.ts";
import { pointedTrace } from "../../readers/formats/otel/pointers.ts";
import { formatOf } from "../../readers/formats/recognise.ts";
import { entryMessageOf } from "../../readers/ledger-port.ts";
import { sampleOf } from "../../readers/members.ts";
import { getDefaults } from "../../record/ledger/ledger-api.ts";
import type { ChatReader } from "../chat-reader.ts";
import { pastDamage } from "./read-alone.ts";

const newestBytesMax = 2 ** 20;

/** Tells the format of one context by its first entries or else by its newest; with a key, only by the newest that have it. */
export async function sourceOf(
  reader: ChatReader,
  contextId: string,
  key: string,
): Promise<ConversationSource | undefined> {
  const isTraced = (entry: Entry): boolean =>
    pointedTrace(contextId, entry) !== undefined || isLogOfConversation(contextId, entry);
  const sourceIn = (some: readonly Entry[]): ConversationSource | undefined =>
    formatOf(some) ?? (some.some(isTraced) ? "otel" : undefined);
  const first = key === "" ? sourceIn(await sampleOf(pastDamage(reader), contextId)) : undefined;
  if (first !== undefined) return first;
  const { ledger, holder, signal } = reader.reading;
  const newest = {
    contextId,
    key,
    newestFirst: true,
    limit: sampleEntries,
    maxBytes: newestBytesMax,
    holder,
  };
  const { entries } = await ledger.get({ ...getDefaults, ...newest }, signal);
  return sourceIn(entries.flatMap((stored) => entryOf(stored) ?? []).map((entry) => entryMessageOf(entry)));
}
