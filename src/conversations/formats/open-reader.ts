import { ConversationReader } from "./conversation-reader.ts";
import type { FormatReader } from "./format-reader.ts";
import { PlainReader } from "./plain.ts";
import type { Format } from "./recognise.ts";

const loaders: Readonly<Record<Format, () => Promise<new () => FormatReader>>> = {
  langgraph: async () => (await import("./langgraph.ts")).LangGraphReader,
  "openai-agents": async () => (await import("./openai-agents.ts")).OpenAiAgentsReader,
  claude: async () => (await import("./claude.ts")).ClaudeReader,
  "pydantic-ai": async () => (await import("./pydantic-ai.ts")).PydanticAiReader,
  adk: async () => (await import("./adk.ts")).AdkReader,
  "ai-sdk": async () => (await import("./ai-sdk.ts")).AiSdkReader,
  plain: () => Promise.resolve(PlainReader),
};

/** Loads the code for one format. */
export async function openReader(format: Format): Promise<ConversationReader> {
  const Reader = await loaders[format]();
  return new ConversationReader(() => new Reader());
}
