// Agents on LangGraph for JavaScript. First run `bun add --no-save langchain @langchain/langgraph-supervisor` in test/adapters.
import { createRequire } from "node:module";
import { setTimeout } from "node:timers/promises";
import { BaseChatModel } from "@langchain/core/language_models/chat_models";
import { AIMessage } from "@langchain/core/messages";
import { addMessages, Command, entrypoint, getPreviousState, task } from "@langchain/langgraph";
import { createSupervisor } from "@langchain/langgraph-supervisor";
import { createReactAgent } from "@langchain/langgraph/prebuilt";
import { createAgent, humanInTheLoopMiddleware, summarizationMiddleware, tool } from "langchain";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { plants, plantSchema, url, water } from "./report.ts";

const checkpointer = new LedgerSaver({ url });
const outage = new Error("the model is down");
const callsOf = (name, ...subjects) => subjects.map((plant) => ({ name, args: { plant } }));

class StandIn extends BaseChatModel {
  constructor(reply) {
    super({});
    this.reply = reply;
  }

  _llmType() {
    return "stand-in";
  }

  bindTools() {
    return this;
  }

  async _generate() {
    await setTimeout(50);
    const message = this.reply();
    return { generations: [{ message, text: message.text }] };
  }
}

/** A chat, and the log of its stand-in model and tools: see test/recordings/truth.ts. */
class Run {
  turns = [];
  modelCalls = [];
  toolCalls = [];
  failedRuns = 0;

  constructor(name) {
    this.name = name;
    this.thread = `${name}-chat`;
  }

  /** A reply is a text, a list of calls or an error. The last one is repeated. */
  model(replies, untold) {
    return new StandIn(() => {
      const reply = replies.length > 1 ? replies.shift() : replies[0];
      if (reply instanceof Error) throw reply;
      const number = this.modelCalls.length + 1;
      const [input, output] = [100 * number, 7 * number];
      this.modelCalls.push({ input, output, untold });
      const [content, calls] = typeof reply === "string" ? [reply, []] : ["", reply];
      this.toolCalls.push(...calls.map((call) => ({ ...call, status: "ok" })));
      return new AIMessage({
        content,
        tool_calls: calls.map((call, at) => ({ ...call, id: `call_${number}_${at}`, type: "tool_call" })),
        usage_metadata: { input_tokens: input, output_tokens: output, total_tokens: input + output },
        response_metadata: { model_name: "stand-in" },
      });
    });
  }

  tool(name, work = (input) => Promise.resolve(water(input))) {
    const logged = async (input) => {
      try {
        return await work(input);
      } catch (error) {
        this.setStatus(input.plant, "error");
        throw error;
      }
    };
    return tool(logged, { name, schema: plantSchema });
  }

  setStatus(plant, status) {
    this.toolCalls.findLast(({ args }) => args.plant === plant).status = status;
  }

  async ask(graph, ...questions) {
    for (const question of questions) {
      this.turns.push({ question });
      await this.invoke(graph, { messages: [{ role: "user", content: question }] });
    }
  }

  async invoke(graph, input) {
    try {
      const output = await graph.invoke(input, { configurable: { thread_id: this.thread } });
      if (!("__interrupt__" in output)) this.turns.at(-1).answer = output.messages.at(-1).text;
    } catch (error) {
      if (error.message !== outage.message) throw error;
      this.failedRuns += 1;
    }
  }

  report(library, packageName, shapes) {
    const { turns, modelCalls, failedRuns } = this;
    const versions = { [packageName]: createRequire(import.meta.url)(`${packageName}/package.json`).version };
    const toolCalls = this.toolCalls.map(({ name, status }) => ({ name, status }));
    const truth = { library, versions, shapes, turns, modelCalls, toolCalls, failedRuns };
    const context = `langgraph/${this.thread}`;
    console.log(JSON.stringify({ scenario: "graphs", name: this.name, context, prefix: context, truth }));
  }
}

async function recordAgent(run) {
  const botanist = createAgent({ model: run.model(["Ferns like shade."]), name: "botanist" });
  const consult = run.tool("consult", async ({ plant }) => {
    const { messages } = await botanist.invoke({ messages: `Which light suits the ${plant}?` });
    return messages.at(-1).text;
  });
  const summarizer = run.model(
    ["The plants were cared for."],
    "The call that writes a summary is not stored.",
  );
  const agent = createAgent({
    model: run.model([
      ...[callsOf("water", ...plants), "The fern is watered."],
      ...[callsOf("consult", "fern"), "In the shade."],
      ...[callsOf("cut", "rose"), "The rose stays."],
      outage,
    ]),
    tools: [run.tool("water"), run.tool("cut"), consult],
    middleware: [
      summarizationMiddleware({ model: summarizer, trigger: { messages: 8 }, keep: { messages: 3 } }),
      humanInTheLoopMiddleware({ interruptOn: { cut: true } }),
    ],
    checkpointer,
  });
  await run.ask(agent, "Water the plants", "Where should the fern stand?", "Cut the rose");
  await run.invoke(
    agent,
    new Command({ resume: { decisions: [{ type: "reject", message: "It is in bloom." }] } }),
  );
  run.setStatus("rose", "rejected");
  await run.ask(agent, "Will it rain?");
  run.report("LangChain agents for JavaScript", "langchain", [
    "subagent",
    "parallel tools",
    "failure",
    "shortened history",
  ]);
}

async function recordSupervisor(run) {
  const waterer = createReactAgent({
    llm: run.model([callsOf("water", ...plants), "Only the fern."]),
    tools: [run.tool("water")],
    name: "waterer",
  });
  const llm = run.model([[{ name: "transfer_to_waterer", args: {} }], "The fern is watered.", outage]);
  const team = createSupervisor({ agents: [waterer], llm }).compile({ checkpointer });
  await run.ask(team, "Water the plants", "Will it rain?");
  run.report("LangGraph supervisor for JavaScript", "@langchain/langgraph-supervisor", [
    "subagent",
    "parallel tools",
    "failure",
  ]);
}

async function recordFunctional(run) {
  const model = run.model([
    callsOf("water", "fern", "rose"),
    "Both are watered.",
    "Noted.",
    "Noted.",
    outage,
  ]);
  const callModel = task("callModel", (history) => model.invoke(history));
  const callTool = task("callTool", (call) => run.tool("water").invoke(call));
  const chat = entrypoint({ name: "chat", checkpointer }, async ({ messages }) => {
    let history = addMessages(getPreviousState()?.messages ?? [], messages);
    for (;;) {
      const answer = await callModel(history);
      const results = await Promise.all(answer.tool_calls.map((call) => callTool(call)));
      history = addMessages(history, [answer, ...results]);
      if (results.length === 0) return { messages: history };
    }
  });
  await run.ask(chat, "Water the plants", "Yes", "Yes", "Will it rain?");
  run.report("LangGraph's functional API for JavaScript", "@langchain/langgraph", [
    "parallel tools",
    "failure",
  ]);
}

await recordAgent(new Run("langchain"));
await recordSupervisor(new Run("supervisor"));
await recordFunctional(new Run("functional"));
