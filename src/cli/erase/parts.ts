/**
 * The entries of a conversation in contexts that also hold those of others.
 *
 * @module
 */

import { sha256Of } from "../../adapters/text.ts";
import { rangesOfValue } from "../../client/value-calls.ts";
import type { Member } from "../../conversations/conversation.ts";
import { userOf } from "../../conversations/formats/otel/span.ts";
import type { PlacedRecord, Trace } from "../../conversations/formats/otel/trace.ts";
import { erasureKey } from "../../core/erasure.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { ifAllowed, type Reader } from "./reads.ts";

interface Range {
  from: bigint;
  to: bigint;
}

/** One step of a plan. */
export interface Part extends Partial<Pick<Member, "isWithheld" | "sharedWith">> {
  readonly contextId: string;
  readonly role: Member["role"] | "logs" | "memories" | "index";
  /** In the order of their erasure. Missing if the whole context is erased. */
  readonly ranges?: readonly Range[];
  readonly size?: bigint;
  readonly isErased?: boolean;
  /** Set where a later entry could change the plan. */
  readonly readThrough?: bigint;
  readonly namesUser?: boolean;
  /** The spans of a shared trace that belong to no single conversation. */
  readonly commonSpans?: number;
}

/** Returns a conversation's records in a shared trace. Those that name it or the user come last, and parents after children. */
export function ownRecords({ spans, logs }: Trace, segment: string): Pick<Part, "ranges" | "commonSpans"> {
  const rank = (record: PlacedRecord): number =>
    Number(record.named === segment) + Number(userOf(record) !== undefined);
  const own = spans.filter(({ conversation }) => conversation === segment).toReversed();
  const records = own.flatMap((span) => [...span.logs, span]).toSorted((a, b) => rank(a) - rank(b));
  const all = [...records, ...logs.filter(({ named }) => named === segment)];
  return {
    ranges: rangesOf(new Set(all.flatMap(({ alsoIn = [], sequence }) => [...alsoIn, sequence]))),
    commonSpans: spans.filter(({ conversation }) => conversation === undefined).length,
  };
}

/** Log records without a trace stand between the pointers, and must be gone before the user's id is. */
export async function logsOf({ client, signal }: Reader, contextId: string): Promise<Part[]> {
  if (tracePrefixOf(contextId) !== undefined) return [];
  const sequences: bigint[] = [];
  for await (const { key, erased, sequence } of client.get(contextId, { signal }))
    if (erased === undefined && key !== "trace" && key !== erasureKey) sequences.push(sequence);
  return sequences.length === 0 ? [] : [{ contextId, role: "logs", ranges: rangesOf(sequences) }];
}

/** Returns the context of an ADK session's user, up to `state` or `memory`. */
export function adkUserPrefixOf(id: string): string | undefined {
  const [, app, user] = /^(.+\/)sessions\/([^/]+)\/[^/]+$/s.exec(id) ?? [];
  return app && `${app}users/${user}/`;
}

/** Returns the memories that ADK has made of a session, and the records of Pydantic AI's runs. */
export async function copiesOf(reader: Reader, id: string, name: string | undefined): Promise<Part[]> {
  const { client, signal, onGap } = reader;
  const user = adkUserPrefixOf(id);
  const store = /^(.*)(?:conversations|histories)\/[^/]+$/s.exec(id)?.[1];
  if (name === undefined || (user ?? store) === undefined) return [];
  const selection =
    user === undefined
      ? { prefix: store, key: "run", where: { "json.conversation_id": name } }
      : { context: `${user}memory`, where: { "meta.session": await sessionDigestOf(name) } };
  const found = await ifAllowed(
    Array.fromAsync(client.scan({ ...selection, keepParts: true, signal, onGap })),
  );
  if (found === undefined)
    onGap(`no scope to read ${selection.context ?? `${store}*`}, which may have copies`);
  const parts: Part[] = [];
  for (const [contextId, copies] of Map.groupBy(found ?? [], (copy) => copy.contextId)) {
    // Only the first entry of a run says whose it is.
    if (contextId.startsWith(`${store}runs/`) && copies[0]?.entry.sequence === 1n)
      parts.push({ contextId, role: "run" });
    if (user === undefined && !contextId.startsWith(`${store}parents/`)) continue;
    const ranges: Range[] = [];
    for (const { entry } of copies)
      ranges.push(...(await rangesOfValue(client, contextId, entry, { signal })));
    parts.push({ contextId, role: user === undefined ? "index" : "memories", ranges: joined(ranges) });
  }
  return parts;
}

/** As the memory service computes it, from Python's JSON. */
async function sessionDigestOf(sessionId: string): Promise<string> {
  const escape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return (await sha256Of(JSON.stringify([sessionId]).replaceAll(/[^ -~]/g, escape))).slice(0, 32);
}

function rangesOf(sequences: Iterable<bigint>): Range[] {
  return joined(Array.from(sequences, (sequence) => ({ from: sequence, to: sequence })));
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
