import type { ConversationSource } from "../../src/readers/conversation.ts";

const sourceNames: Readonly<Record<string, string>> = {
  langgraph: "LangGraph",
  "openai-agents": "OpenAI Agents",
  claude: "Claude Code or Agent SDK",
  "pydantic-ai": "Pydantic AI",
  adk: "Google ADK",
  "ai-sdk": "AI SDK",
  codex: "Codex",
  gemini: "Gemini CLI",
  otel: "OpenTelemetry",
  plain: "Plain messages",
} satisfies Partial<Record<ConversationSource, string>>;

export function sourceName(source: string): string {
  return Object.entries(sourceNames).find(([id]) => id === source)?.[1] ?? source;
}
