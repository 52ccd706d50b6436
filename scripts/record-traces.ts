/**
 * Runs one chat through each instrumentation with a stand-in model, and writes the model's log and the stored traces to
 * test/recordings/otel.
 *
 *   bun scripts/record-traces.ts PYTHON NODE_MODULES [SETUP...]
 *
 * PYTHON and NODE_MODULES have the packages that the files in scripts/trace-recorders name. A SETUP is an application, then its
 * instrumentations and options, joined by `+`. The setups of test/tracers install their own packages.
 * The variable LEDGER names another executable than the built one.
 *
 * @module
 */

import { createLedgerClient } from "../src/client/index.ts";
import { type ModelLog, tracedConversation } from "../test/conversations/trace-recording.ts";
import { contextsBelow, saveRecording } from "../test/recordings/recordings.ts";
import { startServerProcess } from "../test/support/server-process.ts";
import { runChat, tracerSetups } from "../test/tracers/programs.ts";
import { runTraced } from "./trace-recorders/run-traced.ts";
import { standInModel } from "./trace-recorders/stand-in-model.ts";

const setups = [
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
];

const [python, nodeModules, ...wanted] = process.argv.slice(2);

for (const setup of wanted.length > 0 ? wanted : setups) {
  await using server = await startServerProcess({ executable: process.env["LEDGER"] });
  const log = tracerSetups.includes(setup)
    ? (await runChat(setup, server)).log
    : await instrumented(setup, server.url);
  const contexts = await contextsBelow(createLedgerClient({ url: server.url }), "otel/");
  await saveRecording(
    { scenario: "orders", name: setup },
    { head: { context: tracedConversation, log }, contexts },
  );
  console.log(`${setup}: ${log.length} calls, ${[...contexts.values()].flat().length} entries`);
}

async function instrumented(setup: string, url: string): Promise<ModelLog> {
  if (python === undefined || nodeModules === undefined) throw new Error("give PYTHON and NODE_MODULES");
  const log: ModelLog = [];
  const folder = `${import.meta.dir}/trace-recorders`;
  const program = setup.startsWith("ai-sdk")
    ? [process.execPath, "--no-install", `${folder}/ai-sdk.mjs`]
    : [python, `${folder}/chat.py`];
  await runTraced([...program, ...setup.split("+")], {
    ledgerUrl: url,
    standIn: standInModel(log, setup.includes("+retry")),
    env: { NODE_PATH: nodeModules },
  });
  return log;
}
