/**
 * The entries of a conversation in contexts that also hold those of others.
 *
 * @module
 */

import { sha256Of } from "../../adapters/text.ts";
import type { SelectionOptions } from "../../client/selection.ts";
import { rangesOfValue } from "../../client/value-calls.ts";
import type { ConversationSource, Member } from "../../conversations/conversation.ts";
import { sequencesOf } from "../../conversations/formats/otel/trace-reader.ts";
import type { PlacedRecord, Span, Trace } from "../../conversations/formats/otel/trace.ts";
import { unlessDenied } from "../../conversations/members.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { nameIn, type Reader, type State } from "./reads.ts";
import { unicodeEscape } from "../../core/utf8.ts";

interface Range {
  from: bigint;
  to: bigint;
}

/** One step of a plan. The state of a member is that before it was read. */
export interface Part extends Partial<State & Pick<Member, "isWithheld" | "sharedWith">> {
  readonly contextId: string;
  readonly role: Member["role"] | "logs" | "memories" | "index";
  /** In the order of their erasure. Missing if the whole context is erased. */
  readonly ranges?: readonly Range[];
  /** Of a trace that names the user of `--user`: the contexts that its services have for the conversation. */
  readonly userAt?: readonly string[];
  /** The spans of a shared trace that stay although no other conversation has them. */
  readonly commonSpans?: number;
}

/** Returns a conversation's records in a shared trace. Those that name it or the user come last, and parents after children. */
export function ownRecords({ spans, logs }: Trace, segment: string): Pick<Part, "ranges" | "commonSpans"> {
  const [others, own] = [spans.filter(({ conversation }) => conversation !== segment), new Set<Span>()];
  const contested = new Set(others.map(({ id }) => id));
  // Neither a log record nor a second span with its parent's id may take a span from another conversation.
  const inherits = ({ parent }: Span): boolean =>
    parent?.conversation === undefined || (own.has(parent) && !contested.has(parent.id));
  for (const span of spans)
    if (span.conversation === segment && (span.named === segment || inherits(span))) own.add(span);
  const rank = (record: PlacedRecord): number =>
    Number(record.named === segment) + Number(record.user !== undefined);
  const records = [...own].toReversed().flatMap((span) => [...span.logs, span]);
  const all = [...records, ...logs.filter(({ named }) => named === segment)]
    .filter(({ named = segment }) => named === segment)
    .toSorted((a, b) => rank(a) - rank(b));
  const sequences = new Set(all.flatMap(sequencesOf));
  return {
    ranges: joined(Array.from(sequences, (sequence) => ({ from: sequence, to: sequence }))),
    commonSpans: spans.filter((span) => (span.conversation ?? segment) === segment && !own.has(span)).length,
  };
}

/** Returns the context of an ADK session's user, up to `state` or `memory`. */
export function adkUserPrefixOf(id: string): string | undefined {
  const [, app, user] = /^(.+\/)sessions\/([^/]+)\/[^/]+$/s.exec(id) ?? [];
  return app && `${app}users/${user}/`;
}

/** Returns ADK's memories of a session, the records of Pydantic AI's runs, and the log records without a trace. */
export async function copiesOf(
  reader: Reader,
  id: string,
  source: ConversationSource | undefined,
  members: readonly Part[],
): Promise<Part[]> {
  const [name, user] = [nameIn(id), adkUserPrefixOf(id)];
  const store = /^(.*)(?:conversations|histories)\/[^/]+$/s.exec(id)?.[1];
  const parts: Part[] = [];
  if ((source ?? "adk") === "adk" && user !== undefined) {
    const where = { "meta.session": await sessionDigestOf(name) };
    parts.push(...(await selected(reader, "memories", { context: `${user}memory`, where })));
  }
  if ((source ?? "pydantic-ai") === "pydantic-ai" && store !== undefined) {
    const records = { key: "run", where: { "json.conversation_id": name } };
    parts.push(...(await selected(reader, "index", { ...records, prefix: `${store}parents/` })));
    const runs = await selected(reader, "run", { ...records, prefix: `${store}runs/` });
    // Only the first entry of a run says whose it is.
    for (const { contextId, role, ranges } of runs)
      if (ranges?.[0]?.from === 1n && !members.some((member) => member.contextId === contextId))
        parts.push({ contextId, role });
  }
  if (tracePrefixOf(id) !== undefined || !members.some(({ role }) => role === "trace")) return parts;
  // The server stores a record that has only `session.id` with the service. The others must be gone before the user's id is.
  const services = members.filter(({ role }) => role === "service").map((part) => part.contextId);
  const logs = { key: "log", where: { "json.attributes.session.id": name } };
  for (const contextId of new Set([id, ...services])) {
    const context = contextId.slice(0, contextId.lastIndexOf("/"));
    parts.push(...(await selected(reader, "logs", { ...logs, context })));
  }
  return [...parts, ...(await selected(reader, "logs", { context: id, key: "log" }))];
}

/** Returns the selected entries with the parts of their values. */
async function selected(reader: Reader, role: Part["role"], selection: SelectionOptions): Promise<Part[]> {
  const { client, signal, onGap } = reader;
  const found = await unlessDenied(
    Array.fromAsync(client.scan({ ...selection, keepParts: true, signal, onGap })),
  );
  if (found === undefined)
    onGap(`no scope to read ${selection.context ?? `${selection.prefix}*`}, which may have copies`);
  const parts: Part[] = [];
  for (const [contextId, copies] of Map.groupBy(found ?? [], (copy) => copy.contextId)) {
    const ranges: Range[] = [];
    for (const { entry } of copies)
      ranges.push(...(await rangesOfValue(client, contextId, entry, { signal })));
    parts.push({ contextId, role, ranges: joined(ranges) });
  }
  return parts;
}

/** As the memory service computes it, from Python's JSON. */
async function sessionDigestOf(sessionId: string): Promise<string> {
  return (await sha256Of(JSON.stringify([sessionId]).replaceAll(/[^ -~]/g, unicodeEscape))).slice(0, 32);
}

/** Joins each range with an adjacent one before it, and keeps the order. */
function joined(ranges: readonly Range[]): Range[] {
  const all: Range[] = [];
  for (const { from, to } of ranges) {
    const last = all.at(-1);
    if (last?.to === from - 1n) last.to = to;
    else if (last?.from === to + 1n) last.from = from;
    else all.push({ from, to });
  }
  return all;
}
