/**
 * Messages with the fields that agent frameworks store, random ids included.
 *
 * @module
 */

export interface Draft {
  readonly role: "user" | "assistant" | "tool_call" | "tool_result";
  readonly text: string;
}

/** Random values. */
export interface Source {
  hex(digits: number): string;
  number(below: number): number;
}

/** Begins a conversation, and returns how to write its messages in order. */
type MessageFormat = (source: Source) => (draft: Draft) => object;

export const messageFormats = [
  langChainMessages,
  transcriptLines,
  modelMessages,
] as const satisfies readonly MessageFormat[];

/** Serialized LangChain messages, as LangGraph keeps them. */
function langChainMessages(source: Source): (draft: Draft) => object {
  const classes = {
    user: "HumanMessage",
    assistant: "AIMessage",
    tool_call: "AIMessage",
    tool_result: "ToolMessage",
  };
  let callId = "";
  return ({ role, text }) => {
    if (role === "tool_call") callId = `call_${source.hex(24)}`;
    const calls =
      role === "tool_call" ? [{ name: "search", args: { query: text }, id: callId, type: "tool_call" }] : [];
    const ofModel = { tool_calls: calls, invalid_tool_calls: [], usage_metadata: usage(source) };
    const ofRole = {
      user: {},
      assistant: ofModel,
      tool_call: ofModel,
      tool_result: { tool_call_id: callId, name: "search" },
    };
    const content = role === "tool_call" ? "" : text;
    const kwargs = {
      content,
      ...ofRole[role],
      additional_kwargs: {},
      response_metadata: {},
      id: uuid(source),
    };
    return { lc: 1, type: "constructor", id: ["langchain_core", "messages", classes[role]], kwargs };
  };
}

/** Lines of a transcript of the Claude Agent SDK. */
function transcriptLines(source: Source): (draft: Draft) => object {
  const session = {
    isSidechain: false,
    userType: "external",
    cwd: "/srv/garden",
    sessionId: uuid(source),
    gitBranch: "main",
  };
  let parentUuid: string | null = null;
  let timeMs = Date.UTC(2026, 0) + source.number(1e10);
  let callId = "";
  return ({ role, text }) => {
    if (role === "tool_call") callId = `toolu_${source.hex(24)}`;
    const answer = (block: object, reason: string): object => ({
      id: `msg_${source.hex(24)}`,
      type: "message",
      role: "assistant",
      content: [block],
      stop_reason: reason,
      stop_sequence: null,
      usage: usage(source),
    });
    const messages = {
      user: { role: "user", content: text },
      assistant: answer({ type: "text", text }, "end_turn"),
      tool_call: answer({ type: "tool_use", id: callId, name: "search", input: { query: text } }, "tool_use"),
      tool_result: { role: "user", content: [{ type: "tool_result", tool_use_id: callId, content: text }] },
    };
    timeMs += source.number(20_000);
    const type = role === "assistant" || role === "tool_call" ? "assistant" : "user";
    const timestamp = new Date(timeMs).toISOString();
    const line = { parentUuid, ...session, type, message: messages[role], uuid: uuid(source), timestamp };
    parentUuid = line.uuid;
    return line;
  };
}

/** Model messages of the AI SDK. */
function modelMessages(source: Source): (draft: Draft) => object {
  let toolCallId = "";
  return ({ role, text }) => {
    if (role === "user" || role === "assistant") return { role, content: [{ type: "text", text }] };
    if (role === "tool_call") toolCallId = `call_${source.hex(24)}`;
    const call = { toolCallId, toolName: "search" };
    return role === "tool_call"
      ? { role: "assistant", content: [{ type: "tool-call", ...call, input: { query: text } }] }
      : { role: "tool", content: [{ type: "tool-result", ...call, output: { type: "text", value: text } }] };
  };
}

function usage(source: Source): object {
  return { input_tokens: source.number(50_000), output_tokens: source.number(1000) };
}

function uuid(source: Source): string {
  return [8, 4, 4, 4, 12].map((digits) => source.hex(digits)).join("-");
}
