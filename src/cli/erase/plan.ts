/**
 * Plans the erasure of a conversation, in an order that can be interrupted: the remaining parts can always be found again.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { idOf } from "../../adapters/names.ts";
import { clientPort } from "../../conversations/client-port.ts";
import type { ConversationPort, ConversationSource } from "../../conversations/conversation.ts";
import { conversationSegmentOf } from "../../conversations/formats/otel/pointers.ts";
import { userOfSpans } from "../../conversations/formats/otel/trace.ts";
import { identify, membersOfKnown } from "../../conversations/members.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import { type Entry, EntrySchema } from "../../gen/converge/context/v1/context_pb.ts";
import { UsageError } from "../errors.ts";
import { copiesOf, logsOf, ownRecords, type Part } from "./parts.ts";
import { type Reader, stateOf, tracesNaming } from "./reads.ts";

export interface Plan {
  readonly id: string;
  /** Undefined if the main context is erased already. */
  readonly source: ConversationSource | undefined;
  /** The id that the application gave it. Undefined if the context id has only its hash. */
  readonly name: string | undefined;
  /** In the order of their erasure. */
  readonly parts: readonly Part[];
  /** Contexts that may belong to it, but that the caller may not read. */
  readonly withheld: readonly string[];
}

export interface PlanOptions {
  readonly wholeTraces?: boolean | undefined;
  /** The plan before an erasure, after which the main context may no longer tell its format. */
  readonly earlier?: Plan;
}

export async function planOf(reader: Reader, id: string, options: PlanOptions): Promise<Plan> {
  const identity = await identify(clientPort(reader.client, reader), id);
  const [given, main] = [JSON.stringify(id), JSON.stringify(identity?.id)];
  if (identity !== undefined && identity.id !== id)
    throw new UsageError(`${given} is a part of the conversation ${main}; give that to --conversation`);
  const state = await stateOf(reader, id);
  if (state === undefined) throw new UsageError(`there is no context ${given}; "conversations" lists them`);
  if (identity === undefined && !state.isErased && options.earlier === undefined)
    throw new UsageError(`${given} is no conversation; to erase the context, leave out --conversation`);
  const source = options.earlier?.source ?? identity?.source;
  const name = nameIn(id);
  const members = new Map<string, Part>();
  for (const layout of source === undefined ? (["claude", "pydantic-ai", "otel"] as const) : [source]) {
    const found =
      layout === "otel"
        ? await tracedParts(reader, id, name, options)
        : await membersOfKnown(clientPort(reader.client, reader), { id, source: layout }, withWithheld);
    for (const part of found) members.set(part.contextId, part);
  }
  const parts = source === "otel" ? await logsOf(reader, id) : [];
  if (source === undefined || source === "adk" || source === "pydantic-ai")
    parts.push(...(await copiesOf(reader, id, name)).filter(({ contextId }) => !members.has(contextId)));
  const withheld: string[] = [];
  for (const part of [...members.values()].toReversed()) {
    if (part.isWithheld === true) withheld.push(part.contextId);
    else parts.push({ ...(await stateOf(reader, part.contextId)), ...part });
  }
  return { id, source, name, parts: withUserLast(parts), withheld };
}

const withWithheld = { marksWithheld: true };

/** Also finds the traces whose pointers are erased, or were never written. */
async function tracedParts(
  reader: Reader,
  id: string,
  name: string | undefined,
  { wholeTraces = false }: PlanOptions,
): Promise<Part[]> {
  const prefix = /^(.*?)[^/]+\/[^/]+$/s.exec(id)?.[1];
  const isSearchable = prefix !== undefined && name !== undefined && tracePrefixOf(id) === undefined;
  const searched = isSearchable ? await tracesNaming(reader, prefix, name) : [];
  const stored = clientPort(reader.client, reader);
  const facts = new Map<string, Partial<Part>>();
  const port: ConversationPort = {
    ...stored,
    async *entries(contextId, after) {
      const entries = await Array.fromAsync(stored.entries(contextId, after));
      facts.set(contextId, { readThrough: entries.at(-1)?.sequence ?? 0n });
      yield* entries;
      if (contextId === id) yield* searched.map(pointerTo);
    },
  };
  const members = await membersOfKnown(port, { id, source: "otel" }, withWithheld, (trace) => {
    const segment = conversationSegmentOf(id);
    const isShared = trace.conversations.some((other) => conversationSegmentOf(other) !== segment);
    facts.set(trace.contextId, {
      ...facts.get(trace.contextId),
      namesUser: userOfSpans(trace.spans) !== undefined,
      ...(isShared && !wholeTraces && ownRecords(trace, segment)),
    });
  });
  return members.map((member) => ({ ...member, ...facts.get(member.contextId) }));
}

function pointerTo(context: string): Entry {
  const payload = encodeUtf8(JSON.stringify({ context, traceId: context.slice(-32) }));
  return create(EntrySchema, { key: "trace", payload });
}

/** Moves the last trace that names the user behind the other traces, so that `--user` finds the conversation until then. */
function withUserLast(parts: readonly Part[]): Part[] {
  const at = parts.findLastIndex(({ namesUser }) => namesUser === true);
  const trace = parts[at];
  if (trace === undefined) return [...parts];
  const owner = parts.findIndex(({ role }, index) => index > at && role !== "trace");
  return parts.toSpliced(owner, 0, trace).toSpliced(at, 1);
}

/** The receiver of traces encodes fewer characters than the adapters do. */
function nameIn(id: string): string | undefined {
  const segment = conversationSegmentOf(id);
  try {
    return idOf(segment) ?? decodeURIComponent(segment);
  } catch {
    return undefined;
  }
}
