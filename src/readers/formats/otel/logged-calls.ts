/**
 * The GenAI conventions let one log record tell a whole call of a model, which then needs no span.
 *
 * @module
 */

import { genAiConversationAttribute } from "../../../core/span-conversation.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import type { Source } from "../../message.ts";
import { parseJson } from "../values.ts";
import { eventOf } from "./span-events.ts";
import { factsOf, type SpanFacts } from "./span.ts";
import { nanosecondsOf, recordIn, type TelemetryRecord } from "./telemetry-record.ts";

const detailsEvent = "gen_ai.client.inference.operation.details";

/** Returns the facts of the span that such a record stands for, as a child of the span that it names. */
export function loggedCallOf(log: TelemetryRecord, { sequence, timeNs }: Source): SpanFacts | undefined {
  const { record } = log;
  if (eventOf(record).name !== detailsEvent) return undefined;
  const facts = factsOf(
    log,
    nanosecondsOf(record["timeUnixNano"] ?? record["observedTimeUnixNano"]) ?? timeNs,
  );
  const id = `log ${sequence}`;
  return { ...facts, kind: "llm", traceId: facts.traceId || id, id, parentId: facts.id };
}

/** True for such a record without a trace, which the server stores in the context of its conversation. */
export function isCallWithoutTrace({ key, payload }: Pick<Entry, "key" | "payload">): boolean {
  const log = key === "log" ? recordIn(parseJson(payload)) : undefined;
  if (log === undefined || eventOf(log.record).name !== detailsEvent) return false;
  return [log.attributes, log.resourceAttributes].some(
    (attributes) => attributes[genAiConversationAttribute],
  );
}
