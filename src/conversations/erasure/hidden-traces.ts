/**
 * Once the pointers of a conversation are gone, nothing that a limited token reads leads to its traces. The server then looks for
 * them itself, and names only the missing scopes.
 *
 * @module
 */

import { onAll, onContext } from "../../access/scopes.ts";
import { foldersOf } from "../../catalog/keys.ts";
import { LedgerError } from "../../core/errors.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { Trace } from "../formats/otel/trace.ts";
import { readTrace } from "../read-context.ts";
import type { Chat } from "./chats.ts";
import { mayBeTraced, type Plan, tracesNaming } from "./plan.ts";
import type { ErasurePort, UnrestrictedReads } from "./port.ts";
import type { Erasure } from "./request.ts";
import { conversationsOfUser } from "./traces-without-pointers.ts";
import { listedIds } from "./user-search.ts";

const uncheckedText = "traces that this token may not read could not be checked; repeat the erasure";

/** Adds a gap for the traces of the chats, and of the request's user, that the caller may not read. */
export async function reportHiddenTraces(erasure: Erasure, chats: readonly Chat[]): Promise<void> {
  const { port, request, notices } = erasure;
  const reads = port.may(onAll("read")) ? undefined : port.unrestricted?.();
  if (reads === undefined) return;
  try {
    for (const chat of chats)
      for (const plan of chat.plans) {
        const traceId = await hiddenTraceOf(port, reads, plan);
        const texts = request.keepDeniedHalves === true && plan.id !== chat.id ? notices : port.gaps;
        if (traceId !== undefined) texts.add(hiddenText(port, plan.id, traceId));
      }
    if (request.user !== undefined) await reportTracesOfUser(erasure, reads, request.user);
  } catch (error) {
    // The message may name a context that the caller may not read.
    if (port.signal.aborted || !(error instanceof LedgerError)) throw error;
    port.gaps.add(uncheckedText);
  }
}

/** A plan with a withheld part is refused anyway. */
async function hiddenTraceOf(
  port: ErasurePort,
  reads: UnrestrictedReads,
  { id, source, parts, keepsTraces }: Plan,
): Promise<string | undefined> {
  if (!mayBeTraced(source) || keepsTraces === true || parts.some(({ isWithheld }) => isWithheld === true))
    return undefined;
  for (const traceId of await tracesNaming(reads.port, id))
    if ((await hiddenTrace(port, reads, traceId))?.conversations.includes(id) === true) return traceId;
  return undefined;
}

async function reportTracesOfUser(erasure: Erasure, reads: UnrestrictedReads, user: string): Promise<void> {
  const { port, request } = erasure;
  const prefixes = request.prefix === undefined ? reads.callersPrefixes : [request.prefix];
  for (const root of new Set(prefixes.flatMap(foldersOf))) {
    const traces = `${root}traces/`;
    if (port.may({ verb: "read", id: traces, isPrefix: true })) continue;
    for await (const traceId of listedIds({ ...erasure, port: reads.port }, user, traces)) {
      const trace = tracePrefixOf(traceId) === root ? await hiddenTrace(port, reads, traceId) : undefined;
      for (const { id } of trace === undefined ? [] : conversationsOfUser(trace, request))
        if (port.may(onContext("read", id))) port.gaps.add(hiddenText(port, id, traceId));
    }
  }
}

/** Returns undefined if the caller may read the trace. */
async function hiddenTrace(
  port: ErasurePort,
  reads: UnrestrictedReads,
  traceId: string,
): Promise<Trace | undefined> {
  if (port.may(onContext("read", traceId))) return undefined;
  return await reads.port.read((outlines) => readTrace(outlines, traceId));
}

/** The service's own context has the log records without a trace. */
function hiddenText(port: ErasurePort, conversationId: string, traceId: string): string {
  const service = conversationId.slice(0, conversationId.lastIndexOf("/"));
  const patterns = [
    `${tracePrefixOf(traceId)}traces/*`,
    ...(port.may(onContext("read", service)) ? [] : [service]),
  ];
  const scopes = patterns.map((pattern) => `read:${pattern} erase:${pattern}`).join(" ");
  return `${conversationId} has spans in traces that this token may not read, which stay; repeat the erasure with the scopes ${scopes}`;
}
