/**
 * Runs a labelled chat that outlives a release through real tracers, and writes the recordings of the scenario `releases`. It
 * installs the pinned packages itself.
 *
 *   bun scripts/record-releases.ts [TRACER...]
 *
 * The variable LEDGER names another executable than the built one.
 *
 * @module
 */

import { createLedgerClient } from "../src/client/index.ts";
import { contextsBelow } from "../test/recordings/recordings.ts";
import { startServerProcess } from "../test/support/server-process.ts";
import { standIn } from "./trace-recorders/endings/stand-in.ts";
import { installedApplication } from "./trace-recorders/refunds/applications.ts";
import scenario from "./trace-recorders/refunds/scenario.json" with { type: "json" };
import { setups } from "./trace-recorders/refunds/setups.ts";
import { runTraced } from "./trace-recorders/run-traced.ts";
import { saveIfChanged } from "./trace-recorders/save-if-changed.ts";

const folder = `${import.meta.dir}/trace-recorders`;

/** The stand-in cuts its answer to the second question. */
const turns = [
  { release: "1.4", prompt: "v7", limit: "500", question: "How do I descale the kettle?" },
  { release: "1.5", prompt: "v8", limit: "20", question: "And the coffee machine?" },
];

const [python = ""] = (await installedApplication("langchain")).command;
const wanted = process.argv.slice(2);
for (const tracer of wanted.length > 0 ? wanted : ["openinference", "langfuse", "langsmith"])
  await record(tracer);

async function record(tracer: string): Promise<void> {
  const name = `langchain+${tracer}`;
  await using server = await startServerProcess({ executable: process.env["LEDGER"] });
  for (const { release, prompt, limit, question } of turns) {
    const env = { ...setups[name]?.env, ...variablesOf(tracer, release) };
    const command = [python, `${folder}/releases/releases.py`, tracer, prompt, limit, question];
    await runTraced(command, { ledgerUrl: server.url, standIn, env });
  }
  const contexts = await contextsBelow(createLedgerClient({ url: server.url }), "");
  const head = { context: `langgraph/${scenario.chat}` };
  await saveIfChanged({ scenario: "releases", name }, { head, contexts });
  console.log(name);
}

function variablesOf(tracer: string, release: string): Record<string, string> {
  // LangSmith's exporter has a resource of its own.
  if (tracer === "langsmith") return { RELEASE: release };
  return tracer === "langfuse"
    ? { LANGFUSE_TRACING_ENVIRONMENT: "production", LANGFUSE_RELEASE: release }
    : { OTEL_RESOURCE_ATTRIBUTES: `deployment.environment.name=production,service.version=${release}` };
}
