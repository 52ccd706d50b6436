/** The fields of a step, the same for adapters, imported chats and traces. Each label is a further one: `step.label.NAME`. */
export const stepFieldNames = [
  "step.conversation",
  "step.user",
  "step.source",
  "step.kind",
  "step.status",
  "step.tool",
  "step.model",
  "step.agent",
  "step.input_tokens",
  "step.output_tokens",
  "step.cached_tokens",
  "step.cache_write_tokens",
  "step.reasoning_tokens",
  "step.total_tokens",
  "step.cost",
  "step.spend",
  "step.time",
  "step.duration_ms",
  "step.error",
  "step.finish",
] as const;

/** A step lacks the fields that its source does not report. */
export type StepFields = Readonly<Record<string, string>>;
