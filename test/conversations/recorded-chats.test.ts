import { describe, expect, test } from "bun:test";
import type { Conversation } from "../../src/readers/conversation.ts";
import { conversationIdOf } from "../../src/readers/members.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { portOf } from "./contexts-port.ts";
import { chatNames, readChat } from "./recorded-chats.ts";

describe.each([...chatNames])("a chat through %s", (name) => {
  const { context, contexts, log, prompts } = readChat(name);
  const port = portOf(contexts);
  const read = async (): Promise<Conversation> => (await readConversation(port, context)) as Conversation;

  test("is the only conversation below its prefix", async () => {
    const { members, source } = await read();
    expect(name).toStartWith(source);
    for (const contextId of contexts.keys()) {
      const isMember = members.some((member) => member.contextId === contextId);
      expect([contextId, await conversationIdOf(port, contextId)]).toEqual([
        contextId,
        isMember ? context : undefined,
      ]);
    }
  });

  test("has each prompt and answer once", async () => {
    const { messages } = await read();
    const textsOf = (role: string): string[] =>
      messages
        .filter((message) => message.role === role && (role !== "user" || message.agent === undefined))
        .flatMap(({ parts }) => parts.flatMap((part) => (part.kind === "text" ? [part.text] : [])));
    // A stream has only answers.
    expect(textsOf("user")).toEqual(name === "ai-sdk" ? [] : [...prompts]);
    expect(textsOf("assistant")).toEqual(log.map(({ text }) => text).filter(Boolean));
  });

  test("has the tool calls and failures of the model's log", async () => {
    const tools = stepsOf(await read()).filter(({ kind }) => kind === "tool");
    expect(tools.map(({ id, tool, status }) => [id, tool, status])).toEqual(
      log.flatMap(({ calls }) => calls).map((call) => [call.id, call.name, call.fails ? "error" : "ok"]),
    );
  });

  test("has the calls of the model's log, with the facts that the framework stores", async () => {
    const calls = stepsOf(await read()).filter(({ kind }) => kind === "model");
    expect(calls.map(({ id, model, tokens }) => ({ id, model, tokens }))).toEqual(
      log.map(({ id, model, input, output, cached, text }) => ({
        id: name === "adk-python" || (name === "openai-agents" && text === "") ? undefined : id,
        model: name === "openai-agents" ? undefined : model,
        tokens: name.startsWith("openai-agents")
          ? undefined
          : expect.objectContaining({ input, output, cached }),
      })),
    );
  });

  test("has its user, if the framework has a place for one", async () => {
    expect((await read()).user).toBe(/^(?:claude|openai-agents)/.test(name) ? undefined : "user/7");
  });
});

test("the costs of a Claude session add up to its last total", async () => {
  const { context, contexts } = readChat("claude-python");
  const line = contexts.get(context)?.findLast(({ key }) => key === "line:cost-state");
  const { totalCostUSD } = JSON.parse(new TextDecoder().decode(line?.payload)) as { totalCostUSD: number };
  const { messages = [] } = (await readConversation(portOf(contexts), context)) ?? {};
  expect(messages.reduce((sum, { cost = 0 }) => sum + cost, 0)).toBe(totalCostUSD);
});
