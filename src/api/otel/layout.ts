/**
 * Which entries a request becomes, and in which contexts. A stored record alone decides where it lies, so every server agrees.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { type NameTable, noNames } from "../../core/attribute-names.ts";
import { conversationNameOf, ownDialectOf } from "../../readers/formats/otel/own-dialect.ts";
import { pointerPayloadOf } from "../../readers/formats/otel/pointers.ts";
import { requestUserOf, userOf } from "../../readers/formats/otel/span.ts";
import { quote } from "../../core/errors.ts";
import { conversationOf, genAiConversationAttribute } from "../../readers/formats/otel/span-conversation.ts";
import { isAgentRecord, isAgentSource, programOf } from "../../core/telemetry-program.ts";
import { hashMark, segmentStartOf, serviceSegmentOf } from "../../core/trace-contexts.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import { evaluationsIn } from "../../readers/feedback/evaluations.ts";
import { type Message, overSetting, stepBytes, type Steps } from "./message.ts";
import type { Outcome } from "./outcome.ts";
import type { Signal } from "./schema.ts";
import type { Item, Destination } from "../../core/telemetry-destination.ts";

interface Decoded {
  readonly name?: unknown;
  readonly body?: unknown;
  readonly eventName?: unknown;
  readonly traceId?: string;
  readonly spanId?: string;
  readonly parentSpanId?: string;
  readonly startTimeUnixNano?: string;
  readonly endTimeUnixNano?: string;
  readonly timeUnixNano?: string;
  readonly observedTimeUnixNano?: string;
  readonly attributes?: Message;
}

/** What the records of one scope share. */
interface Source {
  readonly service: string;
  /** Those of the resource. */
  readonly attributes: Message | undefined;
  /** The last fields of each payload, and its closing brace. */
  readonly ending: string;
  /** The same with the resource as it was sent, if that differs. */
  readonly sentEnding: string | undefined;
  readonly isRenamed: boolean;
  readonly isAgent: boolean;
}

/**
 * Tells `outcome` of the records that it leaves out. Throws if the entries are too large together. `changed` is the result of
 * `Projects.attributesFor`.
 */
export function* layOut(
  request: Message,
  signal: Signal,
  prefix: string,
  outcome: Pick<Outcome, "reject">,
  storedBytesMax: number,
  names: NameTable = noNames,
  changed: ReadonlyMap<Message, Message> = new Map(),
): Steps<Destination[]> {
  const destinations = new Map<string, Destination & { readonly items: Item[] }>();
  let [bytes, told] = [0, 0];
  for (const [record, source] of recordsOf(request, signal, changed)) {
    const problem = signal.key === "span" ? problemOf(record) : undefined;
    if (problem !== undefined) {
      outcome.reject(1, problem);
      continue;
    }
    const fields = JSON.stringify(record).slice(1, -1);
    const payloadWith = (ending: string): Uint8Array => encodeUtf8(`{${fields}${fields && ","}${ending}`);
    const payload = payloadWith(source.ending);
    // An earlier version may have stored the record as it was sent.
    const otherPayload = source.sentEnding === undefined ? undefined : payloadWith(source.sentEnding);
    bytes += payload.length + (otherPayload?.length ?? 0);
    if (bytes > storedBytesMax)
      throw overSetting(storedBytesMax, "bytes as entries, each of which repeats its resource and scope");

    const service = prefix + source.service;
    const traceId = validId(record.traceId, 32);
    const conversation = traceId === "" ? segmentOfLog(record, source) : undefined;
    const own = conversation === undefined ? service : `${service}/${conversation}`;
    const contextId = traceId === "" ? own : `${prefix}traces/${traceId}`;
    const destination = destinations.get(contextId) ?? { contextId, traceId, items: [] };
    destinations.set(contextId, destination);
    const parentId = signal.key === "span" ? record.parentSpanId : record.spanId;
    const read = ownDialectOf(
      names,
      contextId,
    )({
      record: { name: record.name, body: record.body },
      attributes: record.attributes ?? {},
      resourceAttributes: source.attributes ?? {},
    });
    // Only for a root is it certain that no span around it names another user.
    const user = userOf(read) ?? (signal.key === "span" && !parentId ? requestUserOf(read) : undefined);
    // A log record without a trace may name a conversation in which it is not stored.
    const named = segmentOf(conversationNameOf(read));
    const place = { service, conversation: named && `${service}/${named}`, user, parentId };
    destination.items.push({
      key: signal.key,
      payload,
      ...(otherPayload && { otherPayload, sentBytes: otherPayload.length, isRenamed: source.isRenamed }),
      stamp: stampOf(record, signal),
      place,
      startMs: startMsOf(record),
      evaluations: signal.key === "log" ? evaluationsIn({ ...record }, false) : undefined,
      isOfAgent: source.isAgent || isAgentRecord(record, record.attributes),
    });

    if (bytes - told < stepBytes) continue;
    yield bytes - told;
    told = bytes;
  }
  return [...destinations.values()];
}

/** Returns the contexts of the services and conversations that took part in a trace. */
export function listsOf({ traceId, items }: Destination): Set<string> {
  const lists = new Set<string>();
  for (const { place } of traceId === "" ? [] : items)
    if (place !== undefined) lists.add(place.service).add(place.conversation ?? place.service);
  return lists;
}

/** Returns the entries that name traces in the contexts of their services and conversations. */
export function listingsOf(stored: readonly Destination[]): Destination[] {
  const lists = new Map<string, Item[]>();
  for (const destination of stored) {
    const { contextId, traceId } = destination;
    const payload = pointerPayloadOf(contextId);
    for (const list of listsOf(destination)) {
      if (!lists.has(list)) lists.set(list, []);
      lists.get(list)?.push({ key: "trace", payload, stamp: traceId });
    }
  }
  return Array.from(lists, ([contextId, items]) => ({ contextId, items, traceId: "" }));
}

function* recordsOf(
  request: Message,
  { lists }: Signal,
  changed: ReadonlyMap<Message, Message>,
): Generator<[Decoded, Source]> {
  const [resources, scopes, records] = lists;
  const having = (list: unknown, name: string): Message[] =>
    ((list ?? []) as Message[]).filter((item) => name in item);
  for (const ofResource of having(request[resources], scopes)) {
    const filled = having(ofResource[scopes], records);
    if (filled.length === 0) continue;
    const sent = (ofResource["resource"] ?? {}) as Decoded;
    const attributes = changed.get(ofResource) ?? sent.attributes;
    const service = serviceSegmentOf(segmentOf(attributes?.["service.name"]));
    const isRenamed = attributes?.["service.name"] !== sent.attributes?.["service.name"];
    const sentResource = fieldWithSchema(ofResource, "resource");
    const resource = changed.has(ofResource)
      ? fieldWithSchema({ ...ofResource, resource: { ...sent, attributes } }, "resource")
      : sentResource;
    for (const ofScope of filled) {
      const scope = (ofScope["scope"] ?? {}) as Decoded;
      const isAgent = isAgentSource(scope.name) || isAgentSource(sent.attributes?.["service.name"]);
      const rest = `,${fieldWithSchema(ofScope, "scope")}}`;
      const sentEnding = resource === sentResource ? undefined : sentResource + rest;
      const source = { service, attributes, ending: resource + rest, sentEnding, isRenamed, isAgent };
      for (const record of ofScope[records] as Decoded[]) yield [record, source];
    }
  }
}

/**
 * A log record without a trace is stored in the context of its conversation, and its retry must reach the same context at servers
 * of every version. So only `gen_ai.conversation.id` counts for such a record.
 *
 * The events of a coding agent are its conversation, so they go there by any name. Servers up to 0.5.0 store them with the service,
 * where no reader counts them, so a retry across an upgrade does not count twice either.
 */
function segmentOfLog(record: Decoded, source: Source): string | undefined {
  if (programOf(record, record.attributes) !== undefined)
    return segmentOf(conversationOf(record.attributes, source.attributes));
  return (
    segmentOf(record.attributes?.[genAiConversationAttribute]) ??
    segmentOf(source.attributes?.[genAiConversationAttribute])
  );
}

function fieldWithSchema(parent: Message, name: string): string {
  return `"${name}":${JSON.stringify({ ...(parent[name] as Message | undefined), schemaUrl: parent["schemaUrl"] })}`;
}

function problemOf({ traceId = "", spanId = "" }: Decoded): string | undefined {
  const rule = "hexadecimal digits, not all zero";
  if (validId(traceId, 32) === "") return `traceId ${quote(traceId)} must be 32 ${rule}`;
  return validId(spanId, 16) === "" ? `spanId ${quote(spanId)} must be 16 ${rule}` : undefined;
}

function validId(id: string | undefined, digits: number): string {
  return id?.length === digits && /^(?!0+$)[\da-f]+$/.test(id) ? id : "";
}

function stampOf(record: Decoded, { key }: Signal): string {
  const { traceId, spanId, timeUnixNano = "", observedTimeUnixNano = "" } = record;
  if (key === "span") return `${traceId}-${spanId}`;
  return timeUnixNano || observedTimeUnixNano
    ? `${timeUnixNano}-${observedTimeUnixNano}-${validId(spanId, 16)}`
    : "";
}

function startMsOf(record: Decoded): number | undefined {
  const { startTimeUnixNano, endTimeUnixNano, timeUnixNano, observedTimeUnixNano } = record;
  const ns =
    Number(startTimeUnixNano) ||
    Number(endTimeUnixNano) ||
    Number(timeUnixNano) ||
    Number(observedTimeUnixNano);
  // The quotient of a whole millisecond may be rounded to just below it.
  return ns > 0 ? Math.round(ns / 1e3) / 1e3 : undefined;
}

export function segmentOf(name: unknown): string | undefined {
  const start = segmentStartOf(name);
  return start?.endsWith(hashMark) ? start + createHash("sha256").update(String(name)).digest("hex") : start;
}
