/**
 * The libraries and tracers that run the scenario `refunds`.
 *
 * @module
 */

import type { Truth } from "../../../test/recordings/truth.ts";

export interface Setup extends Pick<Truth, "library" | "shapes" | "untold"> {
  /** The packages whose versions the manual names. */
  readonly packages: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Set if the traces lack the calls that summarise the history. */
  readonly untoldSummary?: string;
  /** Set if the library repeats a failed call, and the traces have only one of the attempts. */
  readonly untoldRetry?: string;
  /** The id of the conversation, if the library cannot use that of scenario.json. */
  readonly chat?: string;
}

const untracedSummary = "The call that summarises the history has no span.";
const noReasoning = "The spans of model calls have no reasoning tokens.";
const noCacheWrites = "The spans of model calls have no tokens written to the cache.";
const untracedTools = "Tools have no spans, and a request does not mark the result of a failed one.";
const printedCounts =
  "Cached and reasoning tokens are on no span, and only printed in a line of Python's log.";
const noTexts = "By default the spans have no messages.";
const untracedFailure = "A failed call has no span, so its turn is missing.";
const bareConverse =
  "With `TRACELOOP_METRICS_ENABLED=false`, the spans of model calls have no messages and no tokens.";

const allShapes = ["subagent", "side call", "parallel tools", "failure", "shortened history", "retrieval"];
const usualShapes = shapesWithout("retrieval");
const sdkShapes = shapesWithout("subagent", "retrieval");
const streamShapes = [...sdkShapes, "streaming"];
const extractionShapes = ["extraction", "rejected result", "failure"];

const anthropicContent = { ANTHROPIC_OPEN_TELEMETRY_TRACES_CONTENT_MODE: "content" };
/** Logfire would name the machine. */
const logfire = {
  OTEL_RESOURCE_ATTRIBUTES: "host.name=shop,host.id=0,os.version=0,process.runtime.description=CPython",
};
const genAiContent = { OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT: "true" };
const langfuse = {
  LANGFUSE_PUBLIC_KEY: "ledger",
  LANGFUSE_SECRET_KEY: "none",
  LANGFUSE_MEDIA_UPLOAD_ENABLED: "false",
};
const mlflow = { MLFLOW_DISABLE_TELEMETRY: "true", MLFLOW_MODEL_CATALOG_URI: "" };
const mlflowGenAi = { ...mlflow, MLFLOW_ENABLE_OTEL_GENAI_SEMCONV: "true" };
const mistral = { MISTRAL_SDK_TELEMETRY: "global" };
const openllmetry = { TRACELOOP_TELEMETRY: "false", TRACELOOP_METRICS_ENABLED: "false" };
const langsmith = { LANGSMITH_TRACING: "true", LANGSMITH_TRACING_MODE: "otel" };

const claudeSession = "7c5e0a52-7d1b-4c7e-9a37-000000000007";
const claudeAgent = {
  library: "Claude Agent SDK",
  untoldRetry: "A refused request is sent twice, and logged once.",
  packages: ["@anthropic-ai/claude-agent-sdk"],
  shapes: ["subagent", "parallel tools", "failure", "MCP"],
  chat: claudeSession,
  env: {
    SHOP_SESSION: claudeSession,
    CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC: "1",
    DISABLE_AUTOUPDATER: "1",
    DISABLE_TELEMETRY: "1",
    CLAUDE_CODE_ENABLE_TELEMETRY: "1",
    OTEL_LOGS_EXPORTER: "otlp",
    OTEL_LOG_USER_PROMPTS: "1",
    OTEL_LOG_TOOL_DETAILS: "1",
    OTEL_RESOURCE_ATTRIBUTES: "enduser.id=user-42,os.version=0",
  },
} satisfies Setup;

const springGaps = {
  reasoning: noReasoning,
  toolFailures: "The span of a failed tool has the error as a plain result.",
};

function shapesWithout(...missing: string[]): string[] {
  return allShapes.filter((shape) => !missing.includes(shape));
}

/** A name is that of an application and its options, joined by `+`. */
export const setups: Readonly<Record<string, Setup>> = {
  strands: {
    library: "Strands Agents",
    untoldSummary: untracedSummary,
    untold: { reasoning: noReasoning },
    packages: ["strands-agents"],
    shapes: usualShapes,
  },
  "strands+latest": {
    library: "Strands Agents, latest conventions",
    untoldSummary: untracedSummary,
    untold: { reasoning: noReasoning },
    packages: ["strands-agents"],
    shapes: usualShapes,
    env: { OTEL_SEMCONV_STABILITY_OPT_IN: "gen_ai_latest_experimental" },
  },
  mastra: {
    library: "Mastra",
    packages: ["@mastra/core", "@mastra/otel-exporter"],
    shapes: usualShapes,
    env: { MASTRA_TELEMETRY_DISABLED: "1" },
  },
  "llamaindex+openinference": {
    library: "LlamaIndex with OpenInference",
    packages: ["llama-index-core", "openinference-instrumentation-llama-index"],
    shapes: allShapes,
  },
  "agent-framework": {
    library: "Microsoft Agent Framework",
    packages: ["agent-framework-core"],
    shapes: usualShapes,
  },
  "crewai+openinference": {
    library: "CrewAI with OpenInference",
    packages: ["crewai", "openinference-instrumentation-crewai", "openinference-instrumentation-openai"],
    shapes: shapesWithout("retrieval", "shortened history"),
    env: {
      CREWAI_DISABLE_TELEMETRY: "true",
      CREWAI_TRACING_ENABLED: "false",
      CREWAI_DISABLE_VERSION_CHECK: "true",
    },
  },
  "smolagents+openinference": {
    library: "smolagents with OpenInference",
    packages: ["smolagents", "openinference-instrumentation-smolagents"],
    shapes: usualShapes,
    env: { HF_HUB_OFFLINE: "1" },
  },
  "langchain+openinference": {
    library: "LangChain with OpenInference",
    packages: ["langchain", "openinference-instrumentation-langchain"],
    shapes: allShapes,
  },
  "langchain+openllmetry": {
    library: "LangChain with OpenLLMetry",
    untold: { reasoning: noReasoning },
    packages: ["langchain", "opentelemetry-instrumentation-langchain"],
    shapes: allShapes,
  },
  "langchain+langfuse": {
    library: "LangChain with Langfuse",
    packages: ["langchain", "langfuse"],
    shapes: allShapes,
    env: langfuse,
  },
  "langchain+langsmith": {
    library: "LangChain with LangSmith",
    packages: ["langchain", "langsmith"],
    shapes: allShapes,
    env: langsmith,
  },
  "langchain+mlflow": {
    library: "LangChain with MLflow",
    untold: { reasoning: noReasoning },
    packages: ["langchain", "mlflow-skinny"],
    shapes: allShapes,
    env: mlflow,
  },
  "langchain+mlflow+genai": {
    library: "LangChain with MLflow, GenAI conventions",
    untold: { reasoning: noReasoning },
    packages: ["langchain", "mlflow-skinny"],
    shapes: allShapes,
    env: mlflowGenAi,
  },
  "langchain-js+langfuse": {
    library: "LangChain.js with Langfuse",
    packages: ["langchain", "@langfuse/langchain", "@langfuse/otel"],
    shapes: allShapes,
    env: langfuse,
  },
  "langchain-js+openinference": {
    library: "LangChain.js with OpenInference",
    packages: ["langchain", "@arizeai/openinference-instrumentation-langchain"],
    shapes: allShapes,
  },
  "claude-agent": claudeAgent,
  "claude-agent+traces": {
    ...claudeAgent,
    env: {
      ...claudeAgent.env,
      CLAUDE_CODE_ENHANCED_TELEMETRY_BETA: "1",
      OTEL_TRACES_EXPORTER: "otlp",
      OTEL_LOG_TOOL_CONTENT: "1",
    },
  },
  "openai-agents+openinference": {
    library: "OpenAI Agents with OpenInference",
    packages: ["openai-agents", "openinference-instrumentation-openai-agents"],
    shapes: [...usualShapes, "handoff"],
  },
  "pydantic-ai": {
    library: "Pydantic AI",
    packages: ["pydantic-ai-slim"],
    shapes: usualShapes,
  },
  adk: {
    library: "ADK",
    untoldSummary: "The span of a compaction has no model and no tokens.",
    packages: ["google-adk"],
    shapes: usualShapes,
    env: genAiContent,
  },
  "ai-sdk": {
    library: "AI SDK",
    packages: ["ai", "@ai-sdk/otel"],
    shapes: usualShapes,
  },
  "openai+openinference": {
    library: "OpenAI's SDK with OpenInference",
    packages: ["openai", "openinference-instrumentation-openai"],
    shapes: shapesWithout("subagent"),
  },
  "openai-sdk+logfire+stream": {
    library: "OpenAI's SDK with Logfire",
    untold: { toolFailures: untracedTools },
    packages: ["openai", "logfire"],
    shapes: streamShapes,
    env: logfire,
  },
  "openai-sdk+logfire+responses+stream": {
    library: "OpenAI's SDK with Logfire",
    untold: { toolFailures: untracedTools },
    packages: ["openai", "logfire"],
    shapes: [...streamShapes, "Responses API"],
    env: logfire,
  },
  "openai-sdk+langsmith+crash": {
    library: "OpenAI's SDK with LangSmith",
    packages: ["openai", "langsmith"],
    shapes: sdkShapes,
    env: langsmith,
  },
  "openai-sdk+mlflow": {
    library: "OpenAI's SDK with MLflow",
    packages: ["openai", "mlflow-skinny"],
    shapes: sdkShapes,
    env: mlflow,
  },
  "openai-sdk+mlflow+responses+stream": {
    library: "OpenAI's SDK with MLflow",
    packages: ["openai", "mlflow-skinny"],
    shapes: [...streamShapes, "Responses API"],
    env: mlflow,
  },
  "openai-sdk+mlflow+genai": {
    library: "OpenAI's SDK with MLflow, GenAI conventions",
    untold: { reasoning: noReasoning },
    packages: ["openai", "mlflow-skinny"],
    shapes: sdkShapes,
    env: mlflowGenAi,
  },
  "openai-sdk+openllmetry+responses": {
    library: "OpenAI's SDK with OpenLLMetry",
    untold: { cacheWritten: noCacheWrites },
    packages: ["openai", "traceloop-sdk"],
    shapes: [...sdkShapes, "Responses API"],
    env: openllmetry,
  },
  "openai-sdk+openllmetry+responses+chained+stream": {
    library: "OpenAI's SDK with OpenLLMetry",
    untold: { cacheWritten: noCacheWrites },
    packages: ["openai", "traceloop-sdk"],
    shapes: [...streamShapes, "Responses API", "stored history"],
    env: openllmetry,
  },
  litellm: {
    library: "LiteLLM",
    untold: { toolFailures: untracedTools },
    packages: ["litellm"],
    shapes: ["parallel tools", "failure"],
    // The spans of this callback name no chat.
    env: {
      LITELLM_LOCAL_MODEL_COST_MAP: "true",
      OTEL_EXPORTER: "otlp_http",
      OTEL_RESOURCE_ATTRIBUTES: "session.id=chat-7",
    },
  },
  "anthropic+openllmetry": {
    library: "Anthropic's SDK with OpenLLMetry",
    packages: ["anthropic", "traceloop-sdk"],
    shapes: shapesWithout("subagent", "retrieval"),
    env: openllmetry,
  },
  "anthropic-sdk": {
    library: "Anthropic's SDK",
    untold: { toolFailures: "Only the tool runner traces tools and their failures." },
    packages: ["anthropic"],
    shapes: sdkShapes,
    env: anthropicContent,
  },
  "anthropic-sdk+runner+stream": {
    library: "Anthropic's SDK",
    packages: ["anthropic"],
    shapes: [...streamShapes, "tool runner"],
    env: anthropicContent,
  },
  "anthropic-js": {
    library: "Anthropic's SDK for TypeScript",
    packages: ["@anthropic-ai/sdk"],
    shapes: ["parallel tools", "failure", "shortened history", "streaming", "tool runner"],
    env: anthropicContent,
  },
  "anthropic-sdk+langsmith": {
    library: "Anthropic's SDK with LangSmith",
    packages: ["anthropic", "langsmith"],
    shapes: sdkShapes,
    env: langsmith,
  },
  "anthropic-sdk+openinference": {
    library: "Anthropic's SDK with OpenInference",
    packages: ["anthropic", "openinference-instrumentation-anthropic"],
    shapes: sdkShapes,
  },
  "anthropic-sdk+logfire": {
    library: "Anthropic's SDK with Logfire",
    untold: { toolFailures: untracedTools },
    packages: ["anthropic", "logfire"],
    shapes: sdkShapes,
    env: logfire,
  },
  "anthropic-sdk+logfire+stream": {
    library: "Anthropic's SDK with Logfire",
    untold: { toolFailures: untracedTools },
    packages: ["anthropic", "logfire"],
    shapes: streamShapes,
    env: logfire,
  },
  openlit: {
    library: "Anthropic's SDK with OpenLIT",
    untold: { toolFailures: untracedTools },
    packages: ["anthropic", "openlit"],
    shapes: sdkShapes,
  },
  "google-genai-2+otel": {
    library: "Google GenAI with OpenTelemetry's instrumentation",
    packages: ["google-genai", "opentelemetry-instrumentation-google-genai"],
    shapes: [...sdkShapes, "tool runner"],
    env: { OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT: "SPAN_AND_EVENT" },
  },
  "google-genai-2+otel+loop": {
    library: "Google GenAI with OpenTelemetry's instrumentation",
    packages: ["google-genai", "opentelemetry-instrumentation-google-genai"],
    shapes: sdkShapes,
    env: { OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT: "EVENT_ONLY" },
  },
  "google-genai+openinference": {
    library: "Google GenAI with OpenInference",
    packages: ["google-genai", "openinference-instrumentation-google-genai"],
    shapes: [...sdkShapes, "tool runner"],
  },
  "google-genai+openinference+loop": {
    library: "Google GenAI with OpenInference",
    packages: ["google-genai", "openinference-instrumentation-google-genai"],
    shapes: sdkShapes,
  },
  "bedrock+otel": {
    library: "Bedrock with OpenTelemetry's instrumentation",
    packages: ["boto3", "opentelemetry-instrumentation-botocore"],
    shapes: sdkShapes,
    env: genAiContent,
  },
  "bedrock+openllmetry": {
    library: "Bedrock with OpenLLMetry",
    packages: ["boto3", "traceloop-sdk"],
    shapes: sdkShapes,
    env: { ...openllmetry, TRACELOOP_METRICS_ENABLED: "true" },
  },
  "bedrock+openllmetry+no-metrics": {
    library: "Bedrock with OpenLLMetry, without metrics",
    untold: { tokens: bareConverse, cached: bareConverse, cacheWritten: bareConverse },
    packages: ["boto3", "traceloop-sdk"],
    shapes: sdkShapes,
    env: openllmetry,
  },
  "bedrock+openinference": {
    library: "Bedrock with OpenInference",
    packages: ["boto3", "openinference-instrumentation-bedrock"],
    shapes: sdkShapes,
  },
  "ollama+openllmetry": {
    library: "Ollama with OpenLLMetry",
    packages: ["ollama", "traceloop-sdk"],
    shapes: sdkShapes,
    env: openllmetry,
  },
  "ollama+openinference": {
    library: "Ollama with OpenInference",
    packages: ["ollama", "openinference-instrumentation-ollama"],
    shapes: sdkShapes,
  },
  "groq+openinference": {
    library: "Groq's SDK with OpenInference",
    packages: ["groq", "openinference-instrumentation-groq"],
    shapes: sdkShapes,
  },
  "groq+openllmetry": {
    library: "Groq's SDK with OpenLLMetry",
    untold: { reasoning: noReasoning },
    packages: ["groq", "traceloop-sdk"],
    shapes: sdkShapes,
    env: openllmetry,
  },
  laminar: {
    library: "OpenAI's SDK with Laminar",
    packages: ["openai", "lmnr"],
    shapes: sdkShapes,
  },
  genkit: {
    library: "Genkit",
    packages: ["genkit", "@genkit-ai/compat-oai"],
    shapes: ["side call", "parallel tools", "failure"],
  },
  "genkit+agent": {
    library: "Genkit",
    packages: ["genkit", "@genkit-ai/compat-oai"],
    shapes: ["parallel tools", "failure"],
  },
  "instructor+langfuse": {
    library: "Instructor with Langfuse",
    packages: ["instructor", "langfuse"],
    shapes: extractionShapes,
    env: langfuse,
  },
  "instructor+openinference": {
    library: "Instructor with OpenInference",
    packages: [
      "instructor",
      "openinference-instrumentation-instructor",
      "openinference-instrumentation-openai",
    ],
    shapes: extractionShapes,
  },
  "agno+openinference": {
    library: "Agno with OpenInference",
    untold: { reasoning: `${noReasoning} Only later histories have them, for some calls.` },
    packages: ["agno", "openinference-instrumentation-agno"],
    shapes: usualShapes,
  },
  "autogen+openllmetry": {
    library: "AutoGen with OpenLLMetry",
    packages: ["autogen-agentchat", "opentelemetry-instrumentation-openai"],
    shapes: ["subagent", "parallel tools", "failure"],
  },
  mistral: {
    library: "Mistral's SDK",
    untold: { toolFailures: untracedTools },
    packages: ["mistralai"],
    shapes: sdkShapes,
    env: mistral,
  },
  "mistral+gateway+stream": {
    library: "Mistral's SDK",
    untold: { toolFailures: untracedTools, reasoning: noReasoning },
    packages: ["mistralai"],
    shapes: streamShapes,
    env: mistral,
  },
  mirascope: {
    library: "Mirascope",
    packages: ["mirascope"],
    shapes: [...usualShapes, "Responses API"],
  },
  "mirascope+stream": {
    library: "Mirascope",
    packages: ["mirascope"],
    shapes: [...usualShapes, "streaming"],
  },
  "tanstack-ai": {
    library: "TanStack AI",
    packages: ["@tanstack/ai"],
    shapes: [...usualShapes, "streaming"],
  },
  "tanstack-ai+bare": {
    library: "TanStack AI",
    packages: ["@tanstack/ai"],
    shapes: ["parallel tools", "failure", "shortened history", "streaming"],
  },
  ag2: {
    library: "AG2",
    packages: ["ag2"],
    shapes: ["parallel tools", "failure"],
  },
  "spring-ai": {
    library: "Spring AI",
    untold: springGaps,
    packages: ["spring-ai-model"],
    shapes: usualShapes,
  },
  "spring-ai+stream": {
    library: "Spring AI",
    untold: { ...springGaps, cached: "The span of a stream has no tokens read from the cache." },
    packages: ["spring-ai-model"],
    shapes: [...usualShapes, "streaming"],
  },
  "haystack+openinference": {
    library: "Haystack with OpenInference",
    packages: ["haystack-ai", "openinference-instrumentation-haystack"],
    shapes: allShapes,
    env: { HAYSTACK_TELEMETRY_ENABLED: "false" },
  },
  "dspy+openinference": {
    library: "DSPy with OpenInference",
    packages: ["dspy", "openinference-instrumentation-dspy"],
    env: { LITELLM_LOCAL_MODEL_COST_MAP: "true" },
    shapes: usualShapes,
  },
  "semantic-kernel": {
    library: "Semantic Kernel",
    untold: { cached: printedCounts, reasoning: printedCounts },
    packages: ["semantic-kernel"],
    shapes: ["subagent", "parallel tools", "failure"],
    env: { SEMANTICKERNEL_EXPERIMENTAL_GENAI_ENABLE_OTEL_DIAGNOSTICS_SENSITIVE: "true" },
  },
  livekit: {
    library: "LiveKit Agents",
    packages: ["livekit-agents"],
    shapes: ["parallel tools", "failure", "streaming"],
  },
  "strands-js": {
    library: "Strands Agents for TypeScript",
    untold: { reasoning: noReasoning },
    packages: ["@strands-agents/sdk"],
    shapes: ["subagent", "side call", "parallel tools", "failure", "streaming"],
  },
  "adk-js": {
    library: "ADK for TypeScript",
    untold: { questions: noTexts, answers: noTexts },
    packages: ["@google/adk"],
    shapes: ["subagent", "parallel tools", "failure"],
  },
  "openai-agents-js": {
    library: "OpenAI Agents for TypeScript with OpenInference",
    packages: ["@openai/agents", "@arizeai/openinference-instrumentation-openai-agents"],
    shapes: [...shapesWithout("retrieval", "shortened history"), "handoff"],
  },
  "openai-js+openllmetry": {
    library: "OpenAI's SDK for TypeScript with OpenLLMetry",
    untold: {
      questions: untracedFailure,
      answers: untracedFailure,
      modelCalls: untracedFailure,
      failures: untracedFailure,
      cached: "The spans of model calls have no tokens read from the cache.",
      reasoning: noReasoning,
      toolFailures: untracedTools,
    },
    packages: ["openai-6", "@traceloop/instrumentation-openai"],
    shapes: sdkShapes,
  },
  "openai-js+otel": {
    library: "OpenAI's SDK for TypeScript with OpenTelemetry's instrumentation",
    untold: { toolFailures: untracedTools },
    packages: ["openai-6", "@opentelemetry/instrumentation-openai"],
    shapes: sdkShapes,
  },
  "openlit+openai": {
    library: "OpenAI's SDK with OpenLIT",
    untold: { toolFailures: untracedTools },
    packages: ["openai", "openlit"],
    shapes: sdkShapes,
  },
  langtrace: {
    library: "OpenAI's SDK with Langtrace",
    untold: {
      toolCalls: "An answer with a text lacks its tool calls, so those tools have no names.",
      toolFailures: untracedTools,
      reasoning: noReasoning,
    },
    packages: ["openai", "langtrace-python-sdk"],
    shapes: sdkShapes,
    env: { LANGTRACE_ERROR_REPORTING: "False", LANGTRACE_SESSION_ID: "chat-7" },
  },
  "anthropic-sdk+mlflow": {
    library: "Anthropic's SDK with MLflow",
    packages: ["anthropic", "mlflow-skinny"],
    shapes: sdkShapes,
    env: mlflow,
  },
  "google-genai+mlflow": {
    library: "Google GenAI with MLflow",
    packages: ["google-genai", "mlflow-skinny"],
    shapes: [...sdkShapes, "tool runner"],
    env: mlflow,
  },
  "llamaindex+openllmetry": {
    library: "LlamaIndex with OpenLLMetry",
    packages: [
      "llama-index-core",
      "opentelemetry-instrumentation-llamaindex",
      "opentelemetry-instrumentation-openai",
    ],
    shapes: allShapes,
  },
  "openai-agents+logfire": {
    library: "OpenAI Agents with Logfire",
    packages: ["openai-agents", "logfire"],
    shapes: [...usualShapes, "handoff"],
    env: logfire,
  },
};
