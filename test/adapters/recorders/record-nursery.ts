// The scenario `nursery` in a session of the OpenAI Agents SDK, and in the streams of the AI SDK.
import * as agents from "@openai/agents";
import * as ai from "ai";
import type { ScenarioReport } from "../../../scripts/recorders/scenario-report.ts";
import { createResumableStreamContext } from "../../../src/adapters/ai-sdk/index.ts";
import { LedgerSession } from "../../../src/adapters/openai-agents/index.ts";
import type { Truth } from "../../recordings/truth.ts";
import { complete, streamingModel } from "./completions.ts";
import { plantSchema, url, water } from "./report.ts";

const prompts = ["Water the plants", "Ask the botanist", "Cut the fern", "Cut the rose", "Thanks", "Thanks"];
const shapes = ["subagent", "parallel tools", "failure", "approval", "rejection"];
const userId = "user/7";

/** The application's tools, and its log of what was asked, answered and run. */
class Nursery {
  readonly turns: Truth["turns"][number][] = [];
  readonly model: string;
  readonly prefix: string;
  readonly #name: string;
  readonly #toolCalls: Truth["toolCalls"][number][] = [];

  constructor(name: string) {
    this.#name = name;
    this.model = `nursery-${name}`;
    this.prefix = `nursery/${name}/`;
  }

  async runTool(name: string, input: unknown): Promise<string> {
    const { plant } = input as { plant: string };
    this.#toolCalls.push({ name, status: plant === "cactus" ? "error" : "ok" });
    if (name !== "botanist") return name === "water" ? water({ plant }) : `cut the ${plant}`;
    return (await complete(`${this.model}.botanist`, [input])).choices[0].message.content ?? "";
  }

  approves(prompt: string): boolean {
    if (prompt.includes("rose")) this.#toolCalls.push({ name: "cut", status: "rejected" });
    return !prompt.includes("rose");
  }

  async report(
    context: string,
    library: string,
    facts: Omit<Truth, "versions" | "turns" | "toolCalls" | "modelCalls">,
  ): Promise<void> {
    const manifest = Bun.file(`${import.meta.dir}/../node_modules/${library}/package.json`);
    const { version } = (await manifest.json()) as { version: string };
    const report: ScenarioReport = {
      scenario: "nursery",
      name: this.#name,
      context,
      prefix: this.prefix,
      truth: {
        ...facts,
        versions: { [library]: version },
        turns: this.turns,
        toolCalls: this.#toolCalls,
        modelCalls: [],
      },
      models: {
        [this.model]: "",
        [`${this.model}.botanist`]: "Nothing is stored of the calls within tools.",
      },
      untoldFailures: "A stream has the failure of an answer, and does not say that it was the model's.",
    };
    console.log(JSON.stringify(report));
  }
}

/** After each turn the application pops all items, and adds the last two turns again. */
async function recordOpenAiAgents(app: Nursery): Promise<void> {
  agents.setTracingDisabled(true);
  agents.setOpenAIAPI("chat_completions");
  const tools = ["water", "botanist", "cut"].map((name) =>
    agents.tool({
      name,
      description: name,
      parameters: plantSchema,
      needsApproval: name === "cut",
      execute: (input) => app.runTool(name, input),
    }),
  );
  const agent = new agents.Agent({ name: "gardener", model: app.model, tools });
  const session = new LedgerSession<agents.AgentInputItem>({ url, sessionId: "garden", prefix: app.prefix });
  for (const question of prompts) {
    let result = await agents.run(agent, question, { session });
    for (const interruption of result.interruptions) {
      if (app.approves(question)) result.state.approve(interruption);
      else result.state.reject(interruption);
      result = await agents.run(agent, result.state, { session });
    }
    app.turns.push({ question, answer: result.finalOutput ?? "" });
    const items = await session.getItems();
    const starts = items.flatMap((item, at) => ("role" in item && item.role === "user" ? at : []));
    for (const _ of items) await session.popItem();
    await session.addItems(items.slice(starts.at(-2)));
  }
  const noTokens = "A session has no tokens.";
  await app.report(await session.getContextId(), "@openai/agents", {
    library: "OpenAI Agents session, JavaScript",
    shapes: [...shapes, "shortened history"],
    failedRuns: 0,
    untold: { tokens: noTokens, cached: noTokens, cacheWritten: noTokens, reasoning: noTokens },
  });
}

/** Returns the messages that the page has after the answer. */
async function streamAnswer(app: Nursery, messages: ai.UIMessage[]): Promise<ai.UIMessage[]> {
  const streams = createResumableStreamContext({ url, prefix: app.prefix });
  const toolOf = (name: string): ai.Tool =>
    ai.tool({ inputSchema: ai.jsonSchema(plantSchema), execute: (input) => app.runTool(name, input) });
  const result = ai.streamText({
    model: streamingModel(app.model),
    tools: { water: toolOf("water"), botanist: toolOf("botanist"), cut: toolOf("cut") },
    toolApproval: { cut: "user-approval" },
    messages: await ai.convertToModelMessages(messages),
    stopWhen: () => false,
  });
  let answered = messages;
  const stream = ai.toUIMessageStream({
    stream: result.stream,
    originalMessages: messages,
    generateMessageId: ai.generateId,
    onError: String,
    onEnd(end) {
      answered = end.messages;
    },
    messageMetadata: ({ part }) =>
      part.type === "finish-step" ? { userId, usage: part.usage, modelId: part.response.modelId } : undefined,
  });
  const consumeSseStream = streams.record("garden", new AbortController(), { messages });
  await ai.createUIMessageStreamResponse({ stream, consumeSseStream }).text();
  while ((await streams.hasExistingStream("garden")) !== "DONE") await Bun.sleep(20);
  return answered;
}

/** At the end the user regenerates the last answer, and then edits the last question into one that fails. */
async function recordAiSdk(app: Nursery): Promise<void> {
  const asked = (text: string): ai.UIMessage => ({
    id: ai.generateId(),
    role: "user",
    parts: [{ type: "text", text }],
  });
  let messages: ai.UIMessage[] = [];
  for (const question of prompts) {
    messages = await streamAnswer(app, [...messages, asked(question)]);
    const waiting = messages.at(-1)?.parts.findLast(ai.isToolUIPart);
    if (waiting?.state !== "approval-requested") continue;
    Object.assign(waiting, {
      state: "approval-responded",
      approval: { ...waiting.approval, approved: app.approves(question) },
    });
    messages = await streamAnswer(app, messages);
  }
  await streamAnswer(app, messages.slice(0, -1));
  await streamAnswer(app, [...messages.slice(0, -2), asked("Move the oak")]);
  const noTurns = "The streams have the answers without the questions.";
  await app.report(`${app.prefix}garden`, "ai", {
    library: "AI SDK streams",
    shapes: [...shapes, "regeneration", "edit"],
    user: userId,
    failedRuns: 1,
    untold: { questions: noTurns, answers: noTurns },
  });
}

await recordOpenAiAgents(new Nursery("openai-agents"));
await recordAiSdk(new Nursery("ai-sdk"));
