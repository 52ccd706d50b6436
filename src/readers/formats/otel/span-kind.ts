/**
 * The kind of work that a span describes.
 *
 * @module
 */

import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { lastResult } from "../../../core/last-result.ts";
import { attributeValue } from "./span-conversation.ts";
import { decodedAttribute, factName, factText, factValue } from "./attributes.ts";
import { namesOf } from "./dialects.ts";
import { hasSide, knownCountsIn } from "./sent-counts.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

const kindNames = [...namesOf("kind"), ...namesOf("operation")];
const kindPatterns = Object.entries({
  llm: /^(?:llm|model|generation|chat(?:_model)?|a?(?:text_)?completion|a?responses|generate_content|call_llm|ai\.\w+\.do(?:generate|stream))$/,
  embedding: /^(?:a?embeddings?|embedder|ai\.\w+\.doembed)$/,
  tool: /^(?:tool(?:\.v2)?|tool_call|execute_tool|ai\.toolcall)$/,
  agent: /^(?:agent|invoke_agent|create_agent|chat_client|ai\.(?:generate|stream)(?:text|object))$/,
  chain:
    /^(?:chain|prompt|parser|(?:work)?flow|task|invoke_workflow|agent_step|model_generation|ai\.embed(?:many)?|ai\.rerank)$/,
  retriever: /^(?:retriever|retrieval)$/,
  reranker: /^(?:reranker|rerank|ai\.\w+\.dorerank)$/,
  guardrail: /^guardrail$/,
  evaluator: /^evaluator$/,
});
/** LlamaIndex gives the kind of a model's call to every method of a model, also to those that only build a request. */
const preparation = /\._prepare_\w+$/;
const documentList = /^\[\{"(?:pageContent|page_content)":/;

/** Returns a name of `kindPatterns`, or `other`. */
export const spanKindOf: (span: TelemetryRecord) => string = lastResult((span: TelemetryRecord): string => {
  const kind = namedKindOf(span.attributes) ?? impliedKindOf(span.attributes);
  return kind === "llm" && preparation.test(firstText(span.record["name"]) ?? "") ? "chain" : kind;
});

/** Tells whether a known instrumentation has classified the span, be it as plain work. */
export function namesKind(attributes: JsonObject): boolean {
  return kindNames.some((name) => name in attributes);
}

export function isFetch(attributes: JsonObject): boolean {
  return attributes["gen_ai.operation.name"] === "fetch_response";
}

export function modelOf(attributes: JsonObject): string | undefined {
  if (attributes["genkit:metadata:subtype"] === "model") return firstText(attributes["genkit:name"]);
  const model = factText(attributes, "model");
  // Micrometer writes `none` for a value that it lacks, as after a failed call.
  return model === undefined || model === "none" ? requestedModelOf(attributes) : model;
}

export function requestedModelOf(attributes: JsonObject): string | undefined {
  return (
    factText(attributes, "requestedModel") ??
    firstText(asObject(decodedAttribute(attributes, "llm.invocation_parameters"))["model"])
  );
}

function namedKindOf(attributes: JsonObject): string | undefined {
  // OpenLLMetry calls a retriever a task.
  if (attributes["gen_ai.operation.name"] === "vector_db_retrieve") return "retriever";
  if (isFetch(attributes)) return "llm";
  for (const name of kindNames) {
    const value = attributeValue(attributes, name);
    if (typeof value !== "string") continue;
    const word = value.toLowerCase();
    const known = kindPatterns.find(([, pattern]) => pattern.test(word));
    if (known !== undefined) return known[0];
  }
  return undefined;
}

/** The conventions allow any name for an operation, and early instrumentations give none. */
function impliedKindOf(attributes: JsonObject): string {
  if ("db.vector.query.content" in attributes || findsDocuments(attributes)) return "retriever";
  if (hasExchange(attributes)) return "llm";
  if (factName(attributes, "kind") !== undefined) return "other";
  if (factName(attributes, "history") !== undefined) return "agent";
  const mayBeTool = "gen_ai.tool.name" in attributes && !("gen_ai.operation.name" in attributes);
  if (modelOf(attributes) === undefined) return mayBeTool ? "tool" : "other";
  const lists = ["inputMessages", "outputMessages"] as const;
  const hasCalled =
    hasSide(knownCountsIn(attributes)) || lists.some((fact) => factName(attributes, fact) !== undefined);
  if (mayBeTool && !hasCalled) return "tool";
  // The current conventions name the operation of each call. Anthropic's SDK also has spans for requests that only count tokens.
  const wouldNameKind =
    namesKind(attributes) || ("gen_ai.provider.name" in attributes && "http.route" in attributes);
  return hasCalled || !wouldNameKind ? "llm" : "other";
}

/** A span that takes a request with messages, and returns a provider's whole response, describes a call. */
function hasExchange(attributes: JsonObject): boolean {
  if (!factText(attributes, "output")?.includes('"usage"')) return false;
  const { id, model, usage } = asObject(factValue(attributes, "output"));
  const isResponse = typeof id === "string" && typeof model === "string" && isJsonObject(usage);
  return isResponse && Array.isArray(asObject(factValue(attributes, "input"))["messages"]);
}

/** Langfuse for JavaScript gives a retriever a plain span. It takes a text, and returns LangChain's documents. */
function findsDocuments(attributes: JsonObject): boolean {
  return (
    documentList.test(factText(attributes, "output") ?? "") &&
    typeof factValue(attributes, "input") === "string"
  );
}
