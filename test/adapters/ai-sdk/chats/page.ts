// A page without a browser: the SDK's own chat and transport, whose requests go to a function.
import {
  AbstractChat,
  type ChatState,
  DefaultChatTransport,
  isToolUIPart,
  lastAssistantMessageIsCompleteWithApprovalResponses,
  lastAssistantMessageIsCompleteWithToolCalls,
  type UIMessage,
} from "ai";
import { until } from "../../../support/until.ts";

/** Gets `POST /api/chat`, and `GET /api/chat/ID/stream`. */
export type Handler = (request: Request) => Promise<Response>;

export class Page extends AbstractChat<UIMessage> {
  constructor(id: string, handler: Handler, messages: readonly unknown[] = []) {
    const send = async (address: string, init: RequestInit): Promise<Response> =>
      abortable(await handler(new Request(address, init)), init.signal);
    super({
      id,
      state: stateOf(structuredClone(messages) as UIMessage[]),
      transport: new DefaultChatTransport({ api: "http://localhost/api/chat", fetch: send as typeof fetch }),
    });
  }

  /** The messages as JSON has them, for a comparison with stored ones. */
  get held(): UIMessage[] {
    return JSON.parse(JSON.stringify(this.messages)) as UIMessage[];
  }

  /** Waits until the last message has the text. */
  async shows(text: string): Promise<void> {
    await until(`the page shows "${text}"`, () =>
      this.lastMessage?.parts.some((part) => part.type === "text" && part.text.includes(text)),
    );
  }

  /** Waits until the server has begun to answer the current request. */
  async isStreaming(): Promise<void> {
    await until("the page gets an answer", () => this.status === "streaming");
  }

  /** Decides on each open approval of the last message, and waits for the rest of the answer. */
  async decide(approved: boolean, reason?: string): Promise<void> {
    for (const part of this.lastMessage?.parts.filter(isToolUIPart) ?? [])
      if (part.state === "approval-requested")
        await this.addToolApprovalResponse({
          id: part.approval.id,
          approved,
          ...(reason === undefined ? {} : { reason }),
        });
    if (lastAssistantMessageIsCompleteWithApprovalResponses(this)) await this.sendMessage();
  }

  /** Gives each open call of `locate` its output, and waits for the rest of the answer. */
  async locate(output: string): Promise<void> {
    for (const part of this.lastMessage?.parts.filter(isToolUIPart) ?? [])
      if (part.type === "tool-locate" && part.state === "input-available")
        await this.addToolOutput({ tool: "locate", toolCallId: part.toolCallId, output });
    if (lastAssistantMessageIsCompleteWithToolCalls(this)) await this.sendMessage();
  }
}

/** The two routes of a chat, served by a store. */
export function handlerOf<Generate>(
  store: {
    respond(body: never, generate: Generate): Promise<Response>;
    resume(id: string): Promise<Response>;
  },
  generate: NoInfer<Generate>,
): Handler {
  return async (request) => {
    if (request.method === "POST") return await store.respond((await request.json()) as never, generate);
    const id = new URL(request.url).pathname.slice("/api/chat/".length, -"/stream".length);
    return await store.resume(decodeURIComponent(id));
  };
}

/** As with `fetch`, an abort fails the reading of the body and cancels the server's stream. */
function abortable(response: Response, signal: AbortSignal | null | undefined): Response {
  if (response.body === null || !signal) return response;
  return new Response(response.body.pipeThrough(new TransformStream(), { signal }), response);
}

function stateOf(messages: UIMessage[]): ChatState<UIMessage> {
  const state: ChatState<UIMessage> = {
    status: "ready",
    error: undefined,
    messages,
    pushMessage: (message) => void (state.messages = [...state.messages, structuredClone(message)]),
    popMessage: () => void (state.messages = state.messages.slice(0, -1)),
    replaceMessage: (index, message) =>
      void (state.messages = state.messages.with(index, structuredClone(message))),
    snapshot: (value) => structuredClone(value),
  };
  return state;
}
