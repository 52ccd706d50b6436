/**
 * The chats that are recorded through real libraries and tracers.
 *
 * @module
 */

import type { ModelLog } from "../../test/conversations/trace-recording.ts";
import type { Truth } from "../../test/recordings/truth.ts";
import type { ServerProcess } from "../../test/support/server-process.ts";
import { runChat, tracerSetups } from "../../test/tracers/programs.ts";
import { standIn as endingsModel } from "./endings/stand-in.ts";
import { startGateway, versionOf } from "./gateways/programs.ts";
import { setups as gatewaySetups } from "./gateways/setups.ts";
import { OverloadedStandIn } from "./gateways/stand-in.ts";
import { standIn as handlersModel } from "./handlers/stand-in.ts";
import { pythonWith } from "./python-with.ts";
import { type Application, installedApplication } from "./refunds/applications.ts";
import shop from "./refunds/scenario.json" with { type: "json" };
import { setups as libraries } from "./refunds/setups.ts";
import { type RunLog, StandIn } from "./refunds/stand-in.ts";
import { runTraced, type Variables } from "./run-traced.ts";
import { standInModel } from "./stand-in-model.ts";

interface Run {
  /** That of an application and its options, joined by `+`. */
  readonly name: string;
  readonly env: Variables;
  readonly server: ServerProcess;
}

interface Scenario {
  /** The variables of each setup, by its name. */
  readonly setups: Readonly<Record<string, Variables>>;
  /** Returns the facts for the head of the recording, and the chat's id if it is not the shop's: null if it has none. */
  readonly run: (run: Run) => Promise<{ chat?: string | null; truth?: Truth; log?: ModelLog | RunLog }>;
}

const folder = import.meta.dir;
const hidden = { OPENINFERENCE_HIDE_INPUTS: "true", OPENINFERENCE_HIDE_OUTPUTS: "true" };

/** A chat of five turns through each library. */
const refunds: Scenario = {
  setups: named(Object.keys(libraries), variablesOf),
  async run(run) {
    const {
      packages,
      env: _,
      untoldSummary,
      untoldRetry,
      chat = shop.chat,
      ...described
    } = chosen(libraries, run.name);
    const model = new StandIn(untoldSummary, untoldRetry);
    const { versions: installed } = await runShop(run, model);
    const versions = named(packages, (name) => installed.get(name) ?? "unknown");
    return { chat, truth: { ...described, versions, user: shop.user, ...model.log } };
  },
};

/** The same chat, both stored and traced. */
const twins: Scenario = {
  setups: {
    adk: variablesOf("adk"),
    "adk+no-text": { ADK_CAPTURE_MESSAGE_CONTENT_IN_SPANS: "false" },
    "langchain+openinference": {},
    "langchain+openinference+no-text": hidden,
    "openai-agents": {},
    "openai-agents+no-text": hidden,
    "pydantic-ai": {},
  },
  async run(run) {
    const model = new StandIn();
    await runShop(run, model, "stored");
    return { log: model.log };
  },
};

/** The same chat through a gateway, with an alias and fallbacks. */
const gateways: Scenario = {
  setups: named(Object.keys(gatewaySetups), (name) => chosen(gatewaySetups, name).env),
  async run({ name, env, server }) {
    const { gateway, env: _, isUnnamed, ...described } = chosen(gatewaySetups, name);
    const model = new OverloadedStandIn();
    await runTraced([await runtimeOf("openai"), `${folder}/gateways/client.py`, ...name.split("+")], {
      ledgerUrl: server.url,
      standIn: (request) => model.respond(request),
      env,
      startGateway: (place) => startGateway(gateway, place),
    });
    if (isUnnamed) return { chat: null, log: model.log };
    const versions = { [gateway]: await versionOf(gateway) };
    const shapes = ["parallel tools", "failure", "alias", "fallback"];
    return { truth: { ...described, versions, shapes, user: shop.user, ...model.log } };
  },
};

/** A chat whose answers are cut, filtered, refused, empty and stopped. */
const endings: Scenario = {
  setups: {
    "langchain+openinference": {},
    "langchain+openinference+no-text": hidden,
    "langchain+openinference+responses": {},
    "langchain+openllmetry": {},
    "langchain+langfuse": variablesOf("langchain+langfuse"),
    "langchain+langsmith": variablesOf("langchain+langsmith"),
    "openai-agents": {},
    "pydantic-ai": {},
    adk: variablesOf("adk"),
    "ai-sdk": {},
    openai: {},
    "openai+stream": {},
    "openai+responses": {},
    "openai+no-text": hidden,
    "openai-sdk+logfire": variablesOf("anthropic-sdk+logfire"),
    "openai-sdk+openllmetry": variablesOf("anthropic+openllmetry"),
    "anthropic-sdk": variablesOf("anthropic-sdk"),
    "anthropic-sdk+no-text": {},
  },
  async run({ name, env, server }) {
    const words = name.split("+");
    const runtime = await runtimeOf(words[0] ?? "");
    const script = `${folder}/endings/endings.${runtime === process.execPath ? "mjs" : "py"}`;
    await runTraced([runtime, script, ...words], { ledgerUrl: server.url, standIn: endingsModel, env });
    return {};
  },
};

/** A labelled chat that outlives a release. The stand-in cuts its answer to the second question. */
const releases: Scenario = {
  setups: named(["langchain+openinference", "langchain+langfuse", "langchain+langsmith"], variablesOf),
  async run({ name, env, server }) {
    const [library = "", tracer = ""] = name.split("+");
    const program = [await runtimeOf(library), `${folder}/releases/releases.py`, tracer];
    for (const [release, ...turn] of [
      ["1.4", "v7", "500", "How do I descale the kettle?"],
      ["1.5", "v8", "20", "And the coffee machine?"],
    ] as const) {
      const labelled = { ...env, ...releaseVariables(tracer, release) };
      await runTraced([...program, ...turn], { ledgerUrl: server.url, standIn: endingsModel, env: labelled });
    }
    return {};
  },
};

/** Handlers with differing arguments under the decorators of tracers. */
const handlers: Scenario = {
  setups: named(["langfuse", "langsmith", "openinference"], (tracer) => variablesOf(`langchain+${tracer}`)),
  async run({ name, env, server }) {
    const python = await pythonWith("handlers", [`${folder}/handlers/requirements.txt`]);
    const command = [python, `${folder}/handlers/handlers.py`, name];
    await runTraced(command, { ledgerUrl: server.url, standIn: handlersModel, env });
    return { chat: "positional-3" };
  },
};

/** A plainer chat through more combinations of instrumentations. */
const orders: Scenario = {
  setups: named(
    [
      "openai+genai",
      "openai+genai-events",
      "openai+genai-logs+retry",
      "openai+genai-no-content",
      "openai+openinference+trimmed",
      "openai+openllmetry",
      "openai+openinference+openllmetry+retry",
      "pydantic-ai",
      "pydantic-ai+openinference",
      "langgraph+openinference-langchain",
      "langgraph+openinference-langchain+openinference",
      "langgraph+openllmetry-langchain+openllmetry",
      "langgraph+openllmetry-langchain+openinference-langchain",
      "langgraph+openinference-langchain+openinference+stream",
      "openai-agents+openinference-agents",
      "openai-agents+openinference-agents+openinference",
      "openai-agents+openllmetry-agents+openllmetry",
      "openai-agents+openinference-agents+openinference+responses",
      "openai-agents+openllmetry-agents+openllmetry+responses",
      "adk",
      "adk+content",
      "adk+schema-1",
      "adk+openinference-adk",
      "ai-sdk+current",
      "ai-sdk+legacy",
      "ai-sdk+current+legacy",
      ...tracerSetups,
    ],
    () => ({}),
  ),
  async run({ name, server }) {
    if (tracerSetups.includes(name)) return { log: (await runChat(name, server)).log };
    const program = name.startsWith("ai-sdk")
      ? [await runtimeOf("ai-sdk"), "--no-install", `${folder}/orders/ai-sdk.mjs`]
      : [await pythonWith("orders", [`${folder}/orders/requirements.txt`]), `${folder}/orders/chat.py`];
    const log: ModelLog = [];
    const standIn = standInModel(log, name.includes("+retry"));
    await runTraced([...program, ...name.split("+")], { ledgerUrl: server.url, standIn });
    return { log };
  },
};

export const scenarios: Readonly<Record<string, Scenario>> = {
  refunds,
  twins,
  gateways,
  endings,
  releases,
  handlers,
  orders,
};

export function chosen<Choice>(choices: Readonly<Record<string, Choice>>, name: string): Choice {
  const choice = choices[name];
  if (choice === undefined) throw new Error(`"${name}" is none of ${Object.keys(choices).join(", ")}`);
  return choice;
}

function named<Value>(names: readonly string[], valueOf: (name: string) => Value): Record<string, Value> {
  return Object.fromEntries(names.map((name) => [name, valueOf(name)]));
}

function variablesOf(setup: string): Variables {
  return chosen(libraries, setup).env ?? {};
}

function releaseVariables(tracer: string, release: string): Variables {
  // LangSmith's exporter has a resource of its own.
  if (tracer === "langsmith") return { RELEASE: release };
  return tracer === "langfuse"
    ? { LANGFUSE_TRACING_ENVIRONMENT: "production", LANGFUSE_RELEASE: release }
    : { OTEL_RESOURCE_ATTRIBUTES: `deployment.environment.name=production,service.version=${release}` };
}

async function runShop({ name, env, server }: Run, model: StandIn, ...more: string[]): Promise<Application> {
  const [library = "", ...options] = name.split("+");
  const application = await installedApplication(library);
  const command = [...application.command, ...options, ...more];
  await runTraced(command, { ledgerUrl: server.url, standIn: (request) => model.respond(request), env });
  return application;
}

/** Returns the interpreter that has the packages of one of the shop's applications. */
async function runtimeOf(library: string): Promise<string> {
  return (await installedApplication(library)).command[0] ?? "";
}
