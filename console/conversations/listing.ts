import type { ConversationPage, ConversationsOptions } from "../../src/client/conversations.ts";
import type { ConversationSource } from "../../src/conversations/conversation.ts";
import { ledger } from "../shell/server.ts";

export const sourceNames: Readonly<Record<string, string>> = {
  langgraph: "LangGraph",
  "openai-agents": "OpenAI Agents",
  claude: "Claude Agent SDK",
  "pydantic-ai": "Pydantic AI",
  adk: "Google ADK",
  "ai-sdk": "AI SDK",
  otel: "OpenTelemetry",
  plain: "Plain messages",
} satisfies Record<ConversationSource, string>;

/** Stops after `pagesMax` of the server's pages, because a rare filter would otherwise read the whole ledger. */
export async function listConversations(
  options: ConversationsOptions & { readonly signal: AbortSignal },
  pagesMax: number,
): Promise<ConversationPage> {
  const enough = new AbortController();
  const pages: ConversationPage[] = [];
  const onPage = (page: ConversationPage): void => {
    if (pages.push(page) === pagesMax) enough.abort();
  };
  try {
    await ledger.conversations({
      ...options,
      onPage,
      signal: AbortSignal.any([options.signal, enough.signal]),
    });
  } catch (error) {
    if (!enough.signal.aborted) throw error;
  }
  return joinedPages(pages);
}

export function joinedPages(pages: readonly ConversationPage[]): ConversationPage {
  return {
    conversations: pages.flatMap(({ conversations }) => conversations),
    gaps: [...new Set(pages.flatMap(({ gaps }) => gaps))],
    nextPageToken: pages.at(-1)?.nextPageToken ?? "",
  };
}
