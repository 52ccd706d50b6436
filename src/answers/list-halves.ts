/**
 * ListHalves: the halves of a chat, for the clients that prove, erase or follow it from its entries.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import type { Row } from "../readers/rows/row.ts";
import { checkContextId } from "../core/validate.ts";
import {
  type ListHalvesResponse,
  ListHalvesResponseSchema,
} from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { ConversationCall } from "./conversation-call.ts";
import { halvesIn, ScanReader, unansweredGaps } from "./scan-reader.ts";
import { weightOf } from "../readers/twins/likeness.ts";
import { tracedCopies } from "../readers/twins/step-pairs.ts";

interface Half {
  readonly id: string;
  readonly source: string;
  readonly matchingTrace: string;
}

/** Rejects with LedgerError. */
export async function listHalves(call: ConversationCall, contextId: string): Promise<ListHalvesResponse> {
  checkContextId(contextId);
  using reader = new ScanReader(call);
  const { halves } = await reader.chatOf(contextId);
  return create(ListHalvesResponseSchema, {
    halves: withMatchingTraces(halves),
    gaps: unansweredGaps(reader),
  });
}

/** Returns the same halves for a main context whose namesakes are at hand. */
export function halvesAmong(namesakes: readonly Row[], id: string): Half[] {
  return withMatchingTraces(halvesIn((each) => namesakes.find((row) => row.id === each), id));
}

function withMatchingTraces(halves: readonly Row[]): Half[] {
  const storedSteps = halves.find(({ source }) => source !== "otel")?.steps ?? [];
  return halves.map(({ id, source = "", steps }) => ({
    id,
    source,
    matchingTrace: source === "otel" ? matchingTraceOf(storedSteps, steps) : "",
  }));
}

function matchingTraceOf(stored: Row["steps"], traced: Row["steps"]): string {
  let best = { contextId: "", weight: 0 };
  for (const [contextId, pairs] of Map.groupBy(tracedCopies(stored, traced), ([, copy]) => copy.contextId)) {
    // The number of pairs decides between traces without text.
    const weight = pairs.reduce((sum, pair) => sum + weightOf(pair), pairs.length / traced.length);
    if (weight > best.weight) best = { contextId, weight };
  }
  return best.contextId;
}
