import { evaluatedRecordsOf } from "../formats/otel/trace-parts.ts";
import type { Trace } from "../formats/otel/trace.ts";
import type { StoredFeedback } from "./record.ts";

/** Leaves out the records that name another conversation than `segment`, if that is given. */
export function evaluationsOfTrace(trace: Trace, segment: string | undefined): StoredFeedback[] {
  return evaluatedRecordsOf(trace, segment).flatMap(({ evaluations = [], contextId, sequence, timeNs }) =>
    evaluations.map((evaluation) => ({ ...evaluation, contextId, sequence, timeNs, author: "" })),
  );
}
