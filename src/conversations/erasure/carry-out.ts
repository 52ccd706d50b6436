/**
 * Erases the parts of a plan, and plans again until none is left.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type ContextErasure, ContextErasureSchema } from "../../gen/converge/ledger/v1/erasure_pb.ts";
import { inLanes } from "../../system/in-lanes.ts";
import type { Part } from "./parts.ts";
import { type Plan, planOf } from "./plan.ts";
import type { Range } from "./port.ts";
import type { Erasure } from "./request.ts";
import { mayErase, requireScopes } from "./scopes.ts";

/** How often a conversation is planned again while it gets new entries. */
const roundsMax = 6;
/** The contexts that are erased at once, and so share commits and wipes. */
const batchMax = 32;

export async function* carryOut(erasure: Erasure, plan: Plan): AsyncGenerator<ContextErasure, void> {
  const { port } = erasure;
  // Erased parts are erased again once: the answer says whether all nodes have finished.
  let parts = plan.parts.filter((part) => !part.isErased || mayErase(port, part));
  for (let round = 0; round < roundsMax && parts.length > 0; round += 1) {
    yield* eraseParts(erasure, parts);
    const next = await planOf(erasure, plan);
    requireScopes(port, next.parts);
    parts = next.parts.filter(({ isErased }) => !isErased);
  }
  if (parts.length > 0)
    port.gaps.add(`${plan.id} keeps getting entries; stop its writer, and repeat the erasure`);
}

/** Stops before a part that has changed since the plan: a trace may be shared by now, and a pointer may be new. */
export async function* eraseParts(
  erasure: Erasure,
  parts: readonly Part[],
): AsyncGenerator<ContextErasure, void> {
  const hasChanged = async ({ contextId, size }: Part): Promise<boolean> =>
    size !== undefined && (await erasure.port.stateOf(contextId))?.size !== size;
  for (const batch of batchesOf(parts)) {
    if ((await Promise.all(batch.map(hasChanged))).includes(true)) return;
    const [first] = batch;
    if (first?.ranges === undefined)
      yield* await inLanes(batch, batchMax, (part) => erase(erasure, part, "all"));
    else for (const range of first.ranges) yield await erase(erasure, first, range);
  }
}

async function erase({ port, request }: Erasure, part: Part, range: Range | "all"): Promise<ContextErasure> {
  const { contextId, role, size, isErased } = part;
  const result = await port.erase(contextId, range, request.reason ?? "");
  if (role === "trace" && !isErased && size !== undefined && result.toSequence > size)
    port.gaps.add(`${contextId} got records during its erasure, which are erased too; check whose they were`);
  return create(ContextErasureSchema, { contextId, result });
}

/** Adjacent whole contexts of one role do not lead to each other, so their order is free. */
function batchesOf(parts: readonly Part[]): Part[][] {
  const isFree = ({ role, ranges, leadsToRest }: Part): boolean =>
    ranges === undefined && leadsToRest !== true && role !== "service";
  const batches: Part[][] = [];
  for (const part of parts) {
    const batch = batches.at(-1) ?? [];
    const [first] = batch;
    if (first?.role === part.role && isFree(first) && isFree(part) && batch.length < batchMax)
      batch.push(part);
    else batches.push([part]);
  }
  return batches;
}
