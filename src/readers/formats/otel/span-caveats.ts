/**
 * The reasons why the reading of a span may lack something.
 *
 * @module
 */

import type { Caveat } from "../../caveat.ts";

export const droppedAttributes: Caveat = {
  kind: "cut",
  text: "OpenTelemetry's SDK has dropped attributes past its limit, 128 by default, so messages or tokens may be missing: raise OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT in the application",
  affectsSums: true,
};

export const droppedEvents: Caveat = {
  kind: "cut",
  text: "OpenTelemetry's SDK has dropped events past its limit, 128 by default, so messages may be missing: raise OTEL_SPAN_EVENT_COUNT_LIMIT in the application",
  affectsSums: false,
};

export const cutValue: Caveat = {
  kind: "cut",
  text: "the sender has cut long values: raise or unset OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT and OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT in the application",
  affectsSums: false,
};

export const shortenedValue: Caveat = {
  kind: "cut",
  text: "the instrumentation has shortened long texts or lists: raise its limits, which in Mastra are the serializationOptions",
  affectsSums: false,
};

export const redactedValue: Caveat = {
  kind: "missing",
  text: "the sender has redacted contents: to record them, turn off its masking, such as OPENINFERENCE_HIDE_INPUTS and OPENINFERENCE_HIDE_OUTPUTS",
  affectsSums: false,
};

export const redactedFile: Caveat = {
  kind: "missing",
  text: "OpenInference has replaced an image or file with __REDACTED__, as it does above 32,000 characters: raise OPENINFERENCE_BASE64_IMAGE_MAX_LENGTH in the sender",
  affectsSums: false,
};

export const referencedFile: Caveat = {
  kind: "missing",
  text: "Langfuse's SDK has replaced an image or file with a reference, and the file is not stored: set LANGFUSE_MEDIA_UPLOAD_ENABLED=false in the sender, and pass files as data URIs",
  affectsSums: false,
};

export const unknownRequest: Caveat = {
  kind: "unknown",
  text: "a model's input is in an unknown form, and is shown raw: record it as a list of messages with role and content",
  affectsSums: false,
};

export const unknownDialect: Caveat = {
  kind: "unknown",
  text: "a model's call has attributes of no known instrumentation, so their meaning is guessed: use the names of OpenTelemetry's GenAI conventions, such as gen_ai.input.messages",
  affectsSums: true,
};

export const spansOfPhases: Caveat = {
  kind: "unknown",
  text: "the instrumentation writes one span for the start of a call and others for its end, so calls count several times: use one that writes a span for each call",
  affectsSums: true,
};

export const runningTotals: Caveat = {
  kind: "unknown",
  text: "after a tool, Spring AI may add the tokens of earlier calls to those of a call, so the sums may be too high: call the model through a ChatClient, whose spans show this",
  affectsSums: true,
};
