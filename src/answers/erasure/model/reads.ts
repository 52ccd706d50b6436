/**
 * The questions that many steps of a plan ask the port.
 *
 * @module
 */

import { limits } from "../../../core/limits.ts";
import type { EntrySelection } from "../../../readers/formats/format.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { identify, type Identity, unlessDenied } from "../../../readers/members.ts";
import { readTrace, type ReadTrace } from "../../../readers/read-context.ts";
import { onContext } from "../../../record/access/scopes.ts";
import { SpareLanes } from "../../../system/spare-lanes.ts";
import type { ErasurePort } from "./port.ts";
import { LedgerError } from "../../../core/errors.ts";
import type { LedgerApi } from "../../../record/ledger/ledger-api.ts";
import type { ContextState } from "./parts.ts";

/** For look-ups that do not depend on each other. All erasures and exports share them, because each takes up to two places among the scans. */
export const lookUpLanes = new SpareLanes(5);

export function mayRead(port: Pick<ErasurePort, "may">, contextId: string): boolean {
  return port.may(onContext("read", contextId));
}

export function mayErase(port: ErasurePort, contextId: string): boolean {
  return port.may(onContext("erase", contextId));
}

/** Returns undefined after a failure, unless the erasure has been ended. */
export function unlessFailed<Result>(port: ErasurePort, work: Promise<Result>): Promise<Result | undefined> {
  return work.catch(() => {
    port.signal.throwIfAborted();
    return undefined;
  });
}

export function traceIn(port: ErasurePort, contextId: string): Promise<ReadTrace> {
  return port.read((outlines) => readTrace(outlines, contextId));
}

/** Returns the conversation that a context belongs to. */
export function ownerOf(port: ErasurePort, contextId: string): Promise<Identity | undefined> {
  return port.read((outlines) => identify(outlines, contextId), { apart: conversationSegmentOf(contextId) });
}

export function firstContexts(port: ErasurePort, prefix: string, count: number): Promise<string[]> {
  return port.read(async (outlines) => {
    const contextIds: string[] = [];
    for await (const id of outlines.contexts(prefix)) if (contextIds.push(id) === count) break;
    return contextIds;
  });
}

/** Returns the readable contexts in which a selected entry has one of the values in one of the fields. */
export async function contextsWithAny(
  port: ErasurePort,
  selection: EntrySelection,
  fields: Iterable<string>,
  values: readonly string[],
): Promise<Set<string>> {
  const found = new Set<string>();
  for (const field of fields)
    for (let first = 0; first < values.length; first += limits.filterValuesMax) {
      const where = { ...selection.where, [field]: values.slice(first, first + limits.filterValuesMax) };
      for (const id of (await unlessDenied(port.contextsWith({ ...selection, where }))) ?? []) found.add(id);
    }
  return found;
}

/** Returns undefined if the context has no entries. Rejects with LedgerError. */
export async function stateIn(
  ledger: Pick<LedgerApi, "describe">,
  contextId: string,
): Promise<ContextState | undefined> {
  try {
    const { head, hiddenAt } = await ledger.describe(contextId);
    return { size: BigInt(head.latest), isErased: hiddenAt === head.latest };
  } catch (error) {
    if (error instanceof LedgerError && error.facts.reason === "CONTEXT_NOT_FOUND") return undefined;
    throw error;
  }
}
