/**
 * Runs one chat through each instrumentation with a stand-in model, and writes the model's log and the stored traces to
 * test/recordings/otel.
 *
 *   bun scripts/record-traces.ts [SETUP...]
 *
 * A SETUP is an application, then its
 * instrumentations and options, joined by `+`. It installs the pinned packages itself.
 * The variable LEDGER names another executable than the built one.
 *
 * @module
 */

import { createLedgerClient } from "../src/client/index.ts";
import { type ModelLog, tracedConversation } from "../test/conversations/trace-recording.ts";
import { contextsBelow } from "../test/recordings/recordings.ts";
import { startServerProcess } from "../test/support/server-process.ts";
import { runChat, tracerSetups } from "../test/tracers/programs.ts";
import { pythonWith } from "./trace-recorders/python-with.ts";
import { installedApplication } from "./trace-recorders/refunds/applications.ts";
import { runTraced } from "./trace-recorders/run-traced.ts";
import { saveIfChanged } from "./trace-recorders/save-if-changed.ts";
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

const wanted = process.argv.slice(2);

for (const setup of wanted.length > 0 ? wanted : setups) {
  await using server = await startServerProcess({ executable: process.env["LEDGER"] });
  const log = tracerSetups.includes(setup)
    ? (await runChat(setup, server)).log
    : await instrumented(setup, server.url);
  const contexts = await contextsBelow(createLedgerClient({ url: server.url }), "otel/");
  await saveIfChanged(
    { scenario: "orders", name: setup },
    { head: { context: tracedConversation, log }, contexts },
  );
  console.log(`${setup}: ${log.length} calls, ${[...contexts.values()].flat().length} entries`);
}

async function instrumented(setup: string, url: string): Promise<ModelLog> {
  const log: ModelLog = [];
  const folder = `${import.meta.dir}/trace-recorders`;
  const [runtime = ""] = (await installedApplication("ai-sdk")).command;
  const program = setup.startsWith("ai-sdk")
    ? [runtime, "--no-install", `${folder}/orders/ai-sdk.mjs`]
    : [await pythonWith("orders", [`${folder}/orders/requirements.txt`]), `${folder}/orders/chat.py`];
  await runTraced([...program, ...setup.split("+")], {
    ledgerUrl: url,
    standIn: standInModel(log, setup.includes("+retry")),
  });
  return log;
}
