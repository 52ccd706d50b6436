/**
 * The entries of a chat as LangGraph's saver, the hook of Claude Code and `import` store it. Running these would take many times as
 * long as the server needs for their entries.
 *
 * @module
 */

import { type Chat, codingAgentVersion, isoTime, type Step } from "./month.ts";

export interface ChatEntry {
  readonly key: string;
  readonly payload: string;
  readonly metadata: Record<string, string>;
}

/** Returns undefined for a chat that is only traced. */
export function storedChat(chat: Chat): { contextId: string; entries: ChatEntry[] } | undefined {
  const { source, name } = chat;
  if (source === "traced") return undefined;
  if (source === "coding") return { contextId: `claude/-desk/${name}`, entries: sessionEntries(chat) };
  if (source === "imported") return { contextId: `chats/${name}`, entries: importedEntries(chat) };
  const thread = new Thread(chat);
  return {
    contextId: `langgraph/${name}`,
    entries: chat.turns.flat().flatMap((step) => thread.add(step).flat()),
  };
}

function entryOf(key: string, value: unknown, metadata: Record<string, string> = {}): ChatEntry {
  return { key, payload: JSON.stringify(value), metadata };
}

const graphNodes = { user: "__start__", model: "model", tool: "tools" } as const;
const channels = ["__start__", "messages", "branch:to:model", "branch:to:tools"];

/** Each step is a task with its writes, a piece of the list of messages, and a checkpoint. */
export class Thread {
  readonly #chat: Omit<Chat, "turns">;
  readonly #pieces: { readonly key: string; readonly messages: readonly object[] }[] = [];
  readonly #checkpointIds: string[] = [];

  constructor(chat: Omit<Chat, "turns">) {
    this.#chat = chat;
  }

  /** Returns the entries of each call that the saver makes for the next step. */
  add(step: Step): ChatEntry[][] {
    const messages = [langChainMessage(step)];
    const nextNode = step.kind === "model" ? step.call && "tools" : "model";
    const branch = nextNode === undefined ? {} : { [`branch:to:${nextNode}`]: null };
    return [
      ...(step.kind === "user" ? [this.#addCheckpoint(step, "input", { __start__: { messages } })] : []),
      this.#writesOf(graphNodes[step.kind], Object.entries({ messages, ...branch })),
      [this.#addPiece(messages), ...this.#addCheckpoint(step, "loop", branch)],
    ];
  }

  #writesOf(node: string, writes: readonly [channel: string, value: unknown][]): ChatEntry[] {
    const task = this.#chat.newId();
    const ofTask = { task, call: `${task.slice(-12)}/${writes.length}`, path: `~__pregel_pull, ${node}` };
    return writes.map(([channel, value], at) =>
      entryOf(`write::${this.#checkpointIds.at(-1)}`, value, { ...ofTask, channel, idx: `${at}` }),
    );
  }

  /** A piece takes in the earlier ones that are no longer than itself. */
  #addPiece(added: readonly object[]): ChatEntry {
    const messages = [...added];
    while ((this.#pieces.at(-1)?.messages.length ?? Infinity) <= messages.length)
      messages.unshift(...(this.#pieces.pop()?.messages ?? []));
    const key = `value::messages:${this.#chat.newId().slice(-12)}`;
    this.#pieces.push({ key, messages });
    return entryOf(key, messages);
  }

  #addCheckpoint({ timeMs }: Step, source: string, values: object): ChatEntry[] {
    const { name, user, labels, newId } = this.#chat;
    const number = this.#checkpointIds.length;
    const parent = this.#checkpointIds.at(-1);
    const id = (0x1f20_0000 + number).toString(16) + newId().slice(8);
    const versions = Object.fromEntries(channels.map((channel) => [channel, number + 1.5]));
    const record = {
      thread_id: name,
      checkpoint_ns: "",
      checkpoint: {
        v: 4,
        id,
        ts: isoTime(timeMs),
        channel_values: values,
        channel_versions: versions,
        versions_seen: { __input__: {}, model: versions },
        updated_channels: ["messages"],
      },
      metadata: { source, step: number - 1, parents: {}, user_id: user, ...labels },
      values: parent === undefined ? {} : { messages: this.#pieces.map(({ key }) => key) },
      text_versions: true,
    };
    this.#checkpointIds.push(id);
    return [
      entryOf(`id::${id}`, {}),
      entryOf("checkpoint:", record, parent === undefined ? { id } : { id, parent }),
    ];
  }
}

function langChainMessage(step: Step): object {
  const message = (type: string, fields: object): object => ({
    lc: 1,
    type: "constructor",
    id: ["langchain_core", "messages", type],
    kwargs: { content: step.text, id: step.id, ...fields },
  });
  if (step.kind === "user") return message("HumanMessage", {});
  if (step.kind === "tool")
    return message("ToolMessage", {
      name: step.call.tool,
      tool_call_id: step.call.id,
      status: step.hasFailed ? "error" : "success",
    });
  const { call, inputTokens, outputTokens } = step;
  return message("AIMessage", {
    response_metadata: { id: `chatcmpl-${step.id}`, model_name: step.model },
    tool_calls:
      call === undefined ? [] : [{ type: "tool_call", id: call.id, name: call.tool, args: call.input }],
    usage_metadata: {
      input_tokens: inputTokens,
      output_tokens: outputTokens,
      total_tokens: inputTokens + outputTokens,
    },
  });
}

function sessionEntries({ name, turns }: Chat): ChatEntry[] {
  const session = {
    sessionId: name,
    isSidechain: false,
    userType: "external",
    cwd: "/desk",
    version: codingAgentVersion,
  };
  return turns.flat().map((step, at, steps) => {
    const type = step.kind === "model" ? "assistant" : "user";
    return entryOf(`line:${type}`, {
      ...session,
      type,
      uuid: step.id,
      parentUuid: steps[at - 1]?.id ?? null,
      timestamp: isoTime(step.timeMs),
      message: { role: type, ...anthropicMessage(step) },
      toolUseResult: step.kind === "tool" ? step.text : undefined,
    });
  });
}

function anthropicMessage(step: Step): object {
  const text = { type: "text", text: step.text };
  if (step.kind === "user") return { content: [text] };
  if (step.kind === "tool")
    return {
      content: [
        { type: "tool_result", tool_use_id: step.call.id, content: step.text, is_error: step.hasFailed },
      ],
    };
  const { call } = step;
  return {
    id: `msg_${step.id}`,
    type: "message",
    model: step.model,
    content: [
      call === undefined ? text : { type: "tool_use", id: call.id, name: call.tool, input: call.input },
    ],
    usage: { input_tokens: step.inputTokens, output_tokens: step.outputTokens },
  };
}

function importedEntries({ user, turns }: Chat): ChatEntry[] {
  return turns.flat().map((step) => {
    const key = step.kind === "model" ? "message" : step.kind;
    return entryOf(key, { ...completionRecord(step), user_id: user }, { time: isoTime(step.timeMs) });
  });
}

function completionRecord(step: Step): object {
  if (step.kind === "user") return { role: "user", content: step.text };
  if (step.kind === "tool")
    return { role: "tool", content: step.text, tool_call_id: step.call.id, is_error: step.hasFailed };
  const { call, inputTokens, outputTokens } = step;
  const calls = call && [
    { id: call.id, type: "function", function: { name: call.tool, arguments: JSON.stringify(call.input) } },
  ];
  return {
    id: `chatcmpl-${step.id}`,
    object: "chat.completion",
    created: step.timeMs / 1000,
    model: step.model,
    choices: [{ index: 0, message: { role: "assistant", content: step.text, tool_calls: calls } }],
    usage: {
      prompt_tokens: inputTokens,
      completion_tokens: outputTokens,
      total_tokens: inputTokens + outputTokens,
    },
  };
}
