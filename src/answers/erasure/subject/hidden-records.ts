/**
 * Once the pointers of a conversation are gone, nothing that a limited token reads leads to its traces. The server then looks for
 * them itself, and names only the missing scopes.
 *
 * @module
 */

import { onAll } from "../../../record/access/scopes.ts";
import { foldersOf } from "../../../indexes/catalog/keys.ts";
import { LedgerError } from "../../../core/errors.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { type Chat, type Plan, plansOf } from "../model/chat.ts";
import { hasWithheldPart } from "../model/parts.ts";
import { layoutsOf, tracesNaming } from "./plan.ts";
import type { Erasure, ErasurePort } from "../model/port.ts";
import { conversationsOfUser } from "./traces-without-pointers.ts";
import { listedTraces, recordNaming } from "./user-search.ts";
import { copiesOf } from "../copies/framework-copies.ts";
import { firstContexts, mayErase, mayRead, traceIn } from "../model/reads.ts";
import { folderOf } from "../model/names.ts";

const uncheckedText =
  "traces that this token may not read could not all be checked; repeat the erasure, or use a token that may read them";

/** Adds a gap for the traces and log records of the chats, and of the request's user, that the caller may not read. */
export async function reportHiddenRecords(erasure: Erasure, chats: readonly Chat[]): Promise<void> {
  const { port, request } = erasure;
  const all = port.may(onAll("read")) ? undefined : port.unrestricted();
  if (all === undefined) return;
  try {
    for (const plan of plansOf(chats)) {
      const traceId = await hiddenTraceOf(port, all, plan);
      if (traceId !== undefined) port.gaps.add(hiddenText(plan.id, neededScopes(port, plan.id, traceId)));
    }
    if (request.user !== undefined) await reportTracesOfUser(erasure, all, request.user);
    await reportHiddenLogs(erasure, all, plansOf(chats));
    if (all.gaps.size > 0) port.gaps.add(uncheckedText);
  } catch (error) {
    // The message may name a context that the caller may not read.
    if (port.signal.aborted || !(error instanceof LedgerError)) throw error;
    port.gaps.add(uncheckedText);
  }
}

async function hiddenTraceOf(port: ErasurePort, all: ErasurePort, plan: Plan): Promise<string | undefined> {
  const { id, source, parts, keepsTraces } = plan;
  if (!layoutsOf(source).includes("otel") || keepsTraces === true || hasWithheldPart(parts)) return undefined;
  for (const traceId of await tracesNaming(all, id))
    if (!mayRead(port, traceId) && (await traceIn(all, traceId)).conversations.includes(id)) return traceId;
  return undefined;
}

/** Only the traces tell which conversation is the user's, so the gap names none, and needs the right to erase it. */
async function reportTracesOfUser(erasure: Erasure, all: ErasurePort, user: string): Promise<void> {
  const { port, request } = erasure;
  const isCallers = ({ id }: { readonly id: string }): boolean => mayRead(port, id) && mayErase(port, id);
  const prefixes = request.prefix === undefined ? readablePrefixes(port) : [request.prefix];
  for (const root of new Set(prefixes.flatMap(foldersOf))) {
    if (port.may({ verb: "read", id: `${root}traces/`, isPrefix: true })) continue;
    for (const traceId of await tracesOfUser({ ...erasure, port: all }, user, root)) {
      if (mayRead(port, traceId)) continue;
      const own = conversationsOfUser(await traceIn(all, traceId), request).find(isCallers);
      if (own === undefined) continue;
      port.gaps.add(hiddenText("the user", neededScopes(port, own.id, traceId)));
      break;
    }
  }
}

/** The list lacks a trace whose first conversation has its pointer, and the scan may lack very large spans. */
async function tracesOfUser(erasure: Erasure, user: string, root: string): Promise<string[]> {
  const ids = new Set(await Array.fromAsync(listedTraces(erasure, user, root)));
  for await (const { contextId, entry } of erasure.port.recordsOf(user, `${root}traces/`))
    if (!ids.has(contextId) && (await recordNaming(erasure.port, user, { contextId, entry })) !== undefined)
      ids.add(contextId);
  return [...ids].filter((id) => tracePrefixOf(id) === root);
}

/** The service's own context has the log records without a trace. */
function neededScopes(port: ErasurePort, conversationId: string, traceId: string): string {
  const service = conversationId.slice(0, conversationId.lastIndexOf("/"));
  const patterns = [`${tracePrefixOf(traceId)}traces/*`, ...(mayRead(port, service) ? [] : [service])];
  return patterns.map((pattern) => `read:${pattern} erase:${pattern}`).join(" ");
}

function readablePrefixes({ scopes }: ErasurePort): string[] {
  return scopes.filter(({ verb }) => verb === "read").map(({ id }) => id);
}

function hiddenText(subject: string, scopes: string): string {
  return `${subject} has spans in traces that this token may not read, which stay; repeat the erasure with the scopes ${scopes}`;
}

/** Log records without a trace are in their service's own context. Adds a gap for each that the caller may not read, and that has records of an erased chat or of the request's user. */
async function reportHiddenLogs(erasure: Erasure, all: ErasurePort, plans: readonly Plan[]): Promise<void> {
  const { port, request } = erasure;
  const { user, prefix = "" } = request;
  for (const { id, parts } of plans) {
    // The plan of a conversation that is not erased yet has its own gap.
    const erased = parts.filter(({ role, isErased }) => role === "main" && isErased === true);
    const service = hiddenServiceOf(port, folderOf(id));
    if (erased.length === 0 || service === undefined) continue;
    const copies = await copiesOf(all, id, "otel", erased);
    if (copies.some(({ contextId }) => contextId === service)) port.gaps.add(hiddenLogsText(id, service));
  }
  if (user === undefined) return;
  const within = readablePrefixes(port).filter((folder) => folder.startsWith(prefix));
  for (const folder of new Set([prefix, ...within])) {
    const service = hiddenServiceOf(port, folder);
    if (service !== undefined && (await hasRecordOf(all, service, user)))
      port.gaps.add(hiddenLogsText("the user", service));
  }
}

/** Returns the context of the service whose conversations are in `folder`, if the caller may erase these but not read the context. */
function hiddenServiceOf(port: ErasurePort, folder: string): string | undefined {
  const service = folder.slice(0, -1);
  if (!folder.endsWith("/") || service === "" || mayRead(port, service)) return undefined;
  return port.may({ verb: "erase", id: folder, isPrefix: true }) ? service : undefined;
}

async function hasRecordOf(port: ErasurePort, service: string, user: string): Promise<boolean> {
  // The scan takes a prefix. For a folder that is no service's, it would only go through that folder and its neighbours.
  if ((await firstContexts(port, service, 1))[0] !== service) return false;
  for await (const found of port.recordsOf(user, service))
    if (found.contextId === service && (await recordNaming(port, user, found)) !== undefined) return true;
  return false;
}

function hiddenLogsText(subject: string, service: string): string {
  return `${subject} has log records that this token may not read, which stay; repeat the erasure with the scopes read:${service} erase:${service}`;
}
