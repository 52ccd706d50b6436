/**
 * The attributes in which instrumentations name the conversation of a span or log record.
 *
 * @module
 */

import { codexThreadOf, subagentsSessionOf } from "../../../core/telemetry-program.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";

type Attributes = Readonly<Record<string, unknown>>;

export const genAiConversationAttribute = "gen_ai.conversation.id";
/** Of a resource: the project of Phoenix. */
export const projectAttribute = "openinference.project.name";

/** OpenLLMetry and the AI SDK pass on properties whose names the application chooses. */
export const propertyPrefixes = [
  "traceloop.association.properties.",
  "ai.telemetry.metadata.",
  "ai.settings.context.",
];
/** LangSmith and Langfuse pass on the metadata of a run, where LangGraph puts its thread. MLflow passes on the tags of a trace. */
export const metadataPrefixes = ["langsmith.metadata.", "langfuse.observation.metadata.", "mlflow.traceTag."];
const propertyNames = ["conversation", "session", "thread", "chat"].flatMap((name) => [
  `${name}_id`,
  `${name}Id`,
]);

const otherAttributes: readonly string[] = [
  "session.id",
  ...propertyPrefixes.flatMap((prefix) => propertyNames.map((name) => prefix + name)),
];
/** Traces that earlier releases have stored may lack the pointers for these. */
const tracerAttributes: readonly string[] = [
  "langfuse.session.id",
  ...metadataPrefixes.flatMap((prefix) => propertyNames.map((name) => prefix + name)),
  "spring.ai.chat.client.conversation.id",
  "mastra.metadata.threadId",
  "genkit:sessionId",
  "lmnr.association.properties.session_id",
];
/**
 * Langfuse's wrapper of OpenAI passes the session on as metadata. Servers up to 0.6.0 wrote no pointers for these. They count only
 * in a trace that has no other name, so that the conversations of those servers stay whole.
 */
const fallbackAttributes: readonly string[] = [
  "langfuse.observation.metadata.langfuse_session_id",
  "langfuse.trace.metadata.langfuse_session_id",
];

export const conversationAttributes: readonly string[] = [
  genAiConversationAttribute,
  ...otherAttributes,
  ...tracerAttributes,
  ...fallbackAttributes,
];

export function isConversationAttribute(name: string): boolean {
  return conversationAttributes.includes(name);
}

/** `gen_ai.conversation.id` comes first, and of each attribute that of the record before that of its resource. */
export function conversationOf(
  record: Attributes | undefined,
  resource: Attributes | undefined,
): string | undefined {
  return preferredConversationOf(record, resource) ?? firstName(fallbackAttributes, [record]);
}

/** True if only an attribute names the conversation that gives way to any other in its trace. */
export function isNamedByFallback(record: Attributes | undefined, resource: Attributes | undefined): boolean {
  return (
    firstName(fallbackAttributes, [record]) !== undefined &&
    preferredConversationOf(record, resource) === undefined
  );
}

function preferredConversationOf(
  record: Attributes | undefined,
  resource: Attributes | undefined,
): string | undefined {
  return (
    releasedConversationOf(record, resource) ??
    firstName(tracerAttributes, [record, resource]) ??
    nameOf(codexThreadOf(record)) ??
    nameOf(mlflowThreadOf(record, resource))
  );
}

/** Reads only the attributes that every release has written pointers for. */
export function releasedConversationOf(
  record: Attributes | undefined,
  resource: Attributes | undefined,
): string | undefined {
  const sources = [record, resource];
  return (
    nameOf(subagentsSessionOf(record)) ??
    firstName([genAiConversationAttribute], sources) ??
    firstName(otherAttributes, sources)
  );
}

/** MLflow takes LangGraph's thread as the session of a trace, and exports it only within the metadata of the runs. */
function mlflowThreadOf(record: Attributes | undefined, resource: Attributes | undefined): unknown {
  const metadata = record?.["metadata"];
  if (resource?.["telemetry.sdk.name"] !== "mlflow" || typeof metadata !== "string") return undefined;
  return unlessThrown(() => (JSON.parse(metadata) as Attributes)["thread_id"]);
}

function firstName(
  names: readonly string[],
  sources: readonly (Attributes | undefined)[],
): string | undefined {
  for (const attributes of sources)
    for (const name of names) {
      const found = nameOf(attributeValue(attributes, name));
      if (found !== undefined) return found;
    }
  return undefined;
}

function nameOf(value: unknown): string | undefined {
  return typeof value === "number" || (typeof value === "string" && value !== "") ? String(value) : undefined;
}

/** Returns a text without its quotes, if the tracer writes that attribute as JSON. */
export function attributeValue(attributes: Attributes | undefined, name: string): unknown {
  const value = attributes?.[name];
  const isQuoted =
    typeof value === "string" && value.startsWith('"') && isWrittenAsJson(attributes ?? {}, name);
  return isQuoted ? (unlessThrown((): unknown => JSON.parse(value)) ?? value) : value;
}

/** MLflow writes all attributes of its spans so. The id of a conversation keeps its quotes, because stored pointers have them. */
function isWrittenAsJson(attributes: Attributes, name: string): boolean {
  if (name.startsWith("langfuse.observation.metadata.") || name.startsWith("langfuse.trace.metadata."))
    return true;
  const namesConversation = name === genAiConversationAttribute || otherAttributes.includes(name);
  return "mlflow.spanType" in attributes && !namesConversation && !name.startsWith("mlflow.traceTag.");
}
