/**
 * Reads the pointers and the log records without a trace in the context of a service or a conversation. An application's own entries
 * there may have the same keys, so each must be as the server would have stored it in this very context.
 *
 * @module
 */

import { joinBytes, partListType } from "../../../client/split-value.ts";
import type { Entry } from "../../../core/entry.ts";
import { entryOf } from "../../../core/erasure.ts";
import { asObject, firstText } from "../../../core/json-values.ts";
import { limits } from "../../../core/limits.ts";
import { typeName } from "../../../core/readable-payload.ts";
import { conversationOf } from "../../../readers/formats/otel/span-conversation.ts";
import { serviceSegmentOf, tracePrefixOf } from "../../../core/trace-contexts.ts";
import { decodeStored } from "../../../record/ledger/data-loss.ts";
import { getDefaults, type LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { pointedTrace, traceOfService } from "../../../readers/formats/otel/pointers.ts";
import { userOf } from "../../../readers/formats/otel/span.ts";
import { recordIn } from "../../../readers/formats/otel/telemetry-record.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import { segmentOf } from "../../../readers/read-context.ts";
import type { Origin } from "./trace-rules.ts";

type Reader = Pick<LedgerApi, "get">;

export interface ListEntry {
  /** With those of its parts, ascending. */
  readonly sequences: readonly bigint[];
  readonly atNs: bigint;
  /** Has a trace only for a pointer. Undefined for an application's entry. */
  readonly origin: Origin | undefined;
  readonly user?: string | undefined;
}

/**
 * Yields the entries of both keys, oldest first. Erased ones have no key, and cost nothing. `onPointers` gets each page of pointers
 * ahead of its entries. Throws LedgerError.
 */
export async function* listEntries(
  ledger: Reader,
  contextId: string,
  onPointers: (page: readonly Entry[]) => void,
): AsyncGenerator<ListEntry, void> {
  const [pointers, logs] = [
    withKey(ledger, contextId, "trace", onPointers),
    withKey(ledger, contextId, "log"),
  ];
  let log = await logs.next();
  for (let pointer = await pointers.next(); ; pointer = await pointers.next()) {
    for (
      ;
      log.done !== true && log.value.sequence < (pointer.value?.sequence ?? Infinity);
      log = await logs.next()
    )
      yield await logEntryOf(ledger, contextId, log.value);
    if (pointer.done === true) return;
    const { sequence, appendedAtNs } = pointer.value;
    yield {
      sequences: [BigInt(sequence)],
      atNs: appendedAtNs,
      origin: originOfPointer(contextId, pointer.value),
    };
  }
}

/** Yields all entries for the empty key. Pages begin small, because the first entry of most contexts is too young. */
export async function* withKey(
  ledger: Reader,
  contextId: string,
  key: string,
  onPage?: (page: readonly Entry[]) => void,
): AsyncGenerator<Entry, undefined> {
  const request = { ...getDefaults, contextId, key, maxBytes: limits.readPageBytes, isCheck: true };
  for (let afterSequence = 0n, limit = 4; ; limit = Math.min(8 * limit, limits.readPageEntries)) {
    const { entries, more } = await ledger.get({ ...request, afterSequence, limit });
    onPage?.(entries.flatMap((stored) => entryOf(stored) ?? []));
    for (const stored of entries) yield decodeStored(stored);
    const last = entries.at(-1);
    if (last === undefined || (!more && entries.length < limit)) return undefined;
    afterSequence = BigInt(last.sequence);
  }
}

function originOfPointer(contextId: string, entry: Entry): Origin | undefined {
  const trace = pointedTrace(contextId, entry) ?? traceOfService(contextId, entry);
  const prefix = trace && tracePrefixOf(trace);
  if (prefix === undefined) return undefined;
  const [service = "", conversation] = contextId.slice(prefix.length).split("/");
  return { prefix, service, conversation, trace };
}

async function logEntryOf(ledger: Reader, contextId: string, entry: Entry): Promise<ListEntry> {
  const isSplit = entry.metadata.some(([name, value]) => name === typeName && value === partListType);
  const partsKey = isSplit ? firstText(asObject(parseJson(entry.payload))["partsKey"]) : undefined;
  const parts = partsKey === undefined ? [] : await Array.fromAsync(withKey(ledger, contextId, partsKey));
  const stored = recordIn(
    parseJson(isSplit ? joinBytes(parts.map(({ payload }) => payload)) : entry.payload),
  );
  const placed = {
    sequences: [...parts, entry].map(({ sequence }) => BigInt(sequence)),
    atNs: entry.appendedAtNs,
  };
  if (stored === undefined) return { ...placed, origin: undefined };
  const { attributes, resourceAttributes } = stored;
  const service = serviceSegmentOf(await segmentOf(resourceAttributes["service.name"]));
  const conversation = await segmentOf(conversationOf(attributes, resourceAttributes));
  const ending = [...(conversation === undefined ? [] : [`${service}/${conversation}`]), service].find(
    (each) => contextId.endsWith(`/${each}`),
  );
  const origin =
    ending === undefined ? undefined : { prefix: contextId.slice(0, -ending.length), service, conversation };
  return { ...placed, origin, user: userOf(stored) };
}
