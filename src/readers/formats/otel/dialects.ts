/**
 * The attributes in which each instrumentation tells the facts of a span. A span may mix dialects, so each fact is looked for in all
 * of them, in the order of the table. The ids of conversations are in `span-conversation.ts`.
 *
 * @module
 */

import { metadataPrefixes, propertyPrefixes } from "./span-conversation.ts";
import { cachedByName, type Count, countNamed } from "../vocabulary.ts";

interface Dialect {
  readonly kind?: Names;
  /** Tells the kind if no `kind` does. */
  readonly operation?: Names;
  readonly model?: Names;
  readonly requestedModel?: Names;
  readonly provider?: Names;
  /** The host or the URL that was called. */
  readonly address?: Names;
  readonly responseId?: Names;
  readonly agent?: Names;
  readonly tool?: Names;
  readonly toolCallId?: Names;
  readonly user?: Names;
  /** Stands in for a missing `user`. */
  readonly pseudonym?: Names;
  /** The user in the request to a provider, which may be a hash. It counts only in a trace that names no other. */
  readonly requestUser?: Names;
  /** A JSON object with the metadata of a run, which may have one of `runUserNames`. */
  readonly runMetadata?: Names;
  /** The beginnings of its names for counts of tokens. `vocabulary.ts` reads the rest of such a name. */
  readonly countPrefixes?: Names;
  /** These come before the names that only have such a beginning. */
  readonly inputTokens?: Names;
  readonly outputTokens?: Names;
  readonly totalTokens?: Names;
  readonly cachedTokens?: Names;
  readonly cacheWrittenTokens?: Names;
  readonly reasoningTokens?: Names;
  readonly webSearches?: Names;
  /** The tier that has served the call, and the one that was asked for. */
  readonly tier?: Names;
  readonly requestedTier?: Names;
  /** `fast` for a call in fast mode. */
  readonly speed?: Names;
  /** The provider's reason for the end of the call, or a list of them. */
  readonly finish?: Names;
  /** A JSON object with the settings of the request. */
  readonly parameters?: Names;
  /** A JSON object with the further fields of the response, by provider. */
  readonly providerMetadata?: Names;
  /** An object with all counts of tokens. */
  readonly usage?: Names;
  readonly cost?: Names;
  readonly inputCost?: Names;
  readonly outputCost?: Names;
  /** An object with `total_cost`. */
  readonly costs?: Names;
  readonly instructions?: Names;
  /** Lists: as JSON, or spread over attributes such as `NAME.0.role`. */
  readonly inputMessages?: Names;
  readonly outputMessages?: Names;
  readonly documents?: Names;
  /** All messages at the end of a run. */
  readonly history?: Names;
  /** Any value: a provider's request and response, or the arguments and the result of a function. */
  readonly input?: Names;
  readonly output?: Names;
}

type Names = readonly string[];
export type Fact = keyof Dialect;

/** The names of the user in the metadata of a run, where LangChain also puts values of its config. */
export const runUserNames: Names = ["user_id", "userId", "langfuse_user_id", "langgraph_auth_user_id"];
const runMetadataPrefixes = [...metadataPrefixes, "langfuse.trace.metadata."];

const mastraSpanTypes = [
  "agent_run",
  "workflow_run",
  "workflow_step",
  "model_generation",
  "model_step",
  "model_inference",
  "tool_call",
  "mcp_tool_call",
];

const dialects: Readonly<Record<string, Dialect>> = {
  "GenAI conventions, with their earlier and unofficial spellings": {
    operation: ["gen_ai.operation.name"],
    model: ["gen_ai.response.model"],
    requestedModel: ["gen_ai.request.model"],
    provider: ["gen_ai.provider.name", "gen_ai.system"],
    address: ["server.address"],
    responseId: ["gen_ai.response.id"],
    agent: ["gen_ai.agent.name"],
    tool: ["gen_ai.tool.name"],
    toolCallId: ["gen_ai.tool.call.id"],
    user: ["user.id", "enduser.id"],
    pseudonym: ["enduser.pseudo.id"],
    countPrefixes: ["gen_ai.usage.", "gen_ai.response."],
    inputTokens: ["gen_ai.usage.input_tokens", "gen_ai.usage.prompt_tokens"],
    outputTokens: ["gen_ai.usage.output_tokens", "gen_ai.usage.completion_tokens"],
    totalTokens: ["gen_ai.usage.total_tokens"],
    cachedTokens: ["gen_ai.usage.cache_read.input_tokens"],
    cacheWrittenTokens: ["gen_ai.usage.cache_creation.input_tokens"],
    reasoningTokens: ["gen_ai.usage.reasoning.output_tokens"],
    tier: [
      "openai.response.service_tier",
      "gen_ai.openai.response.service_tier",
      "gen_ai.response.service_tier",
      "gen_ai.usage.service_tier",
      "anthropic.usage.service_tier",
    ],
    requestedTier: [
      "openai.request.service_tier",
      "gen_ai.openai.request.service_tier",
      "gen_ai.request.service_tier",
    ],
    speed: ["anthropic.usage.speed"],
    finish: [
      "anthropic.message.stop_reason",
      "gen_ai.response.finish_reasons",
      "gen_ai.response.finish_reason",
      "gen_ai.response.stop_reason",
    ],
    cost: ["gen_ai.usage.cost"],
    instructions: ["gen_ai.system_instructions"],
    inputMessages: ["gen_ai.input.messages"],
    outputMessages: ["gen_ai.output.messages"],
    documents: ["gen_ai.retrieval.documents"],
    input: ["gen_ai.tool.call.arguments", "gen_ai.retrieval.query.text", "gen_ai.prompt"],
    output: ["gen_ai.tool.call.result", "gen_ai.completion"],
  },
  "Properties that the application names": {
    user: propertyPrefixes.flatMap((prefix) => [`${prefix}user_id`, `${prefix}userId`]),
  },
  "AI SDK": {
    kind: ["ai.operationId"],
    model: ["ai.response.model"],
    requestedModel: ["ai.model.id"],
    provider: ["ai.model.provider"],
    responseId: ["ai.response.id"],
    tool: ["ai.toolCall.name"],
    toolCallId: ["ai.toolCall.id"],
    countPrefixes: ["ai.usage."],
    inputTokens: ["ai.usage.inputTokens", "ai.usage.promptTokens", "ai.usage.tokens"],
    outputTokens: ["ai.usage.outputTokens", "ai.usage.completionTokens"],
    finish: ["ai.response.finishReason"],
    providerMetadata: ["ai.response.providerMetadata"],
    inputMessages: ["ai.prompt.messages"],
    input: ["ai.toolCall.args", "ai.toolCall.input", "ai.prompt", "ai.values", "ai.value"],
    output: ["ai.toolCall.result", "ai.toolCall.output"],
  },
  "Pydantic AI and Logfire": {
    agent: ["agent_name"],
    countPrefixes: ["gen_ai.aggregated_usage."],
    webSearches: ["gen_ai.usage.details.web_search_requests"],
    cost: ["operation.cost"],
    history: ["pydantic_ai.all_messages", "all_messages_events"],
    input: ["tool_arguments", "request_data"],
    output: ["tool_response", "final_result", "response_data"],
  },
  OpenInference: {
    kind: ["openinference.span.kind"],
    model: ["llm.model_name", "llm.response.model_name", "embedding.model_name"],
    requestedModel: ["llm.request.model_name"],
    provider: ["llm.provider"],
    agent: ["agent.name", "graph.node.name", "graph.node.id"],
    tool: ["tool.name"],
    toolCallId: ["tool.id"],
    runMetadata: ["metadata"],
    countPrefixes: ["llm.token_count."],
    inputTokens: ["llm.token_count.prompt"],
    outputTokens: ["llm.token_count.completion"],
    finish: ["llm.finish_reason"],
    parameters: ["llm.invocation_parameters"],
    cost: ["llm.cost.total"],
    inputCost: ["llm.cost.prompt"],
    outputCost: ["llm.cost.completion"],
    inputMessages: ["llm.input_messages", "llm.prompts"],
    outputMessages: ["llm.output_messages", "llm.choices"],
    documents: ["retrieval.documents", "reranker.output_documents"],
    input: ["reranker.query", "input.value"],
    output: ["output.value"],
  },
  OpenLLMetry: {
    kind: ["traceloop.span.kind"],
    operation: ["llm.request.type"],
    provider: ["traceloop.association.properties.ls_provider"],
    address: ["gen_ai.openai.api_base"],
    tool: ["traceloop.entity.name"],
    toolCallId: ["traceloop.association.properties.lc_tool_call_id"],
    totalTokens: ["llm.usage.total_tokens"],
    reasoningTokens: ["llm.usage.reasoning_tokens"],
    finish: ["gen_ai.completion.0.finish_reason", "llm.response.finish_reason"],
    inputMessages: ["gen_ai.prompt"],
    outputMessages: ["gen_ai.completion"],
    input: ["traceloop.entity.input"],
    output: ["traceloop.entity.output"],
  },
  ADK: {
    reasoningTokens: ["gen_ai.usage.experimental.reasoning_tokens"],
    input: ["gcp.vertex.agent.tool_call_args", "gcp.vertex.agent.llm_request"],
    output: ["gcp.vertex.agent.tool_response", "gcp.vertex.agent.llm_response"],
  },
  "LangSmith and Langfuse": {
    kind: ["langsmith.span.kind"],
    operation: ["langfuse.observation.type"],
    requestedModel: ["langfuse.observation.model.name"],
    provider: ["langsmith.metadata.ls_provider", "langfuse.observation.metadata.ls_provider"],
    toolCallId: ["langfuse.observation.metadata.tool_call_id"],
    user: [
      "langfuse.user.id",
      ...runUserNames.flatMap((name) => runMetadataPrefixes.map((prefix) => prefix + name)),
    ],
    runMetadata: ["langfuse.observation.metadata", "langfuse.trace.metadata"],
    usage: ["langsmith.metadata.usage_metadata", "langfuse.observation.usage_details"],
    parameters: ["langfuse.observation.model.parameters"],
    input: ["langfuse.observation.input", "langfuse.trace.input"],
    output: ["langfuse.observation.output", "langfuse.trace.output"],
  },
  LiteLLM: {
    // The owner of a key, `user_api_key_user_id`, is no end user.
    requestUser: [
      "litellm.end_user.id",
      "litellm.metadata.user_api_key_end_user_id",
      "metadata.user_api_key_end_user_id",
      "llm.user",
    ],
    usage: ["metadata.usage_object"],
    cost: ["litellm.cost.total", "gen_ai.cost.total_cost"],
  },
  MLflow: {
    kind: ["mlflow.spanType"],
    requestedModel: ["mlflow.llm.model"],
    provider: ["mlflow.llm.provider"],
    usage: ["mlflow.chat.tokenUsage"],
    costs: ["mlflow.llm.cost"],
    input: ["mlflow.spanInputs"],
    output: ["mlflow.spanOutputs"],
  },
  "Anthropic's SDK": {
    countPrefixes: ["anthropic.usage.cache_creation."],
    tier: ["anthropic.response.service_tier"],
    output: ["anthropic.tool_result.content"],
  },
  Mastra: {
    user: ["mastra.metadata.userId", "mastra.metadata.resourceId"],
    input: mastraSpanTypes.map((type) => `mastra.${type}.input`),
    output: mastraSpanTypes.map((type) => `mastra.${type}.output`),
  },
  "Spring AI": {
    kind: ["spring.ai.kind"],
    tool: ["spring.ai.tool.definition.name"],
    toolCallId: ["spring.ai.tool.call.id"],
    documents: ["db.vector.query.response.documents"],
    input: ["spring.ai.tool.call.arguments", "db.vector.query.content"],
    output: ["spring.ai.tool.call.result"],
  },
  Genkit: {
    kind: ["genkit:metadata:subtype", "genkit:type"],
    tool: ["genkit:name"],
    input: ["genkit:input"],
    output: ["genkit:output"],
  },
  Laminar: {
    operation: ["lmnr.span.type"],
    user: ["lmnr.association.properties.user_id"],
    input: ["lmnr.span.input"],
    output: ["lmnr.span.output"],
  },
  "any-agent": {
    cost: ["gen_ai.usage.total_cost"],
    inputCost: ["gen_ai.usage.input_cost"],
    outputCost: ["gen_ai.usage.output_cost"],
    input: ["gen_ai.tool.args"],
    output: ["gen_ai.output"],
  },
};

const namesByFact = new Map<string, Names>();
for (const dialect of Object.values(dialects))
  for (const [fact, names] of Object.entries<Names>({ ...dialect }))
    namesByFact.set(fact, [...(namesByFact.get(fact) ?? []), ...names]);

const factsByName: ReadonlyMap<string, Fact> = new Map(
  [...namesByFact].flatMap(([fact, names]) => names.map((name) => [name, fact as Fact] as const)),
);

export const dialectNames: Names = [...factsByName.keys()];

const countsByFact: Partial<Record<Fact, Count>> = {
  inputTokens: "input",
  outputTokens: "output",
  totalTokens: "total",
  cachedTokens: "cached",
  cacheWrittenTokens: "cacheWritten",
  reasoningTokens: "reasoning",
};

export interface KnownCount {
  readonly count: Count;
  /** The lowest wins among the names of one count. */
  readonly rank: number;
}

/** Returns undefined unless a dialect has the name for a count of tokens. */
export const knownCountOf: (attribute: string) => KnownCount | undefined = cachedByName((attribute) => {
  const fact = factNamed(attribute);
  if (fact !== undefined) {
    const count = countsByFact[fact];
    return count && { count, rank: namesOf(fact).indexOf(attribute) / namesOf(fact).length };
  }
  const prefixes = namesOf("countPrefixes");
  const at = prefixes.findIndex((prefix) => attribute.startsWith(prefix));
  const prefix = prefixes[at];
  if (prefix === undefined) return undefined;
  const rest = attribute.slice(prefix.length);
  const count = countNamed(prefix.includes("usage") ? `usage.${rest}` : attribute);
  // Pydantic AI has the provider's own counts under `details`, beside its sums.
  return count && { count, rank: 1 + at + (rest.startsWith("details.") ? prefixes.length : 0) };
});

/** Of two facts that share a name, it returns one. */
export function factNamed(attribute: string): Fact | undefined {
  return factsByName.get(attribute);
}

export function isDialectName(attribute: string): boolean {
  return factsByName.has(attribute) || knownCountOf(attribute) !== undefined;
}

export function namesOf(fact: Fact): Names {
  return namesByFact.get(fact) ?? [];
}
