/**
 * Runs the scenario `refunds` through frameworks that both store and trace the chat, and writes the recordings of the scenario
 * `twins`. It installs the pinned packages itself.
 *
 *   bun scripts/record-twins.ts [SETUP...]
 *
 * The variable LEDGER names another executable than the built one.
 *
 * @module
 */

import { createLedgerClient } from "../src/client/index.ts";
import { contextsBelow } from "../test/recordings/recordings.ts";
import { startServerProcess } from "../test/support/server-process.ts";
import { installedApplication } from "./trace-recorders/refunds/applications.ts";
import scenario from "./trace-recorders/refunds/scenario.json" with { type: "json" };
import { StandIn } from "./trace-recorders/refunds/stand-in.ts";
import { runTraced } from "./trace-recorders/run-traced.ts";
import { saveIfChanged } from "./trace-recorders/save-if-changed.ts";

const hidden = { OPENINFERENCE_HIDE_INPUTS: "true", OPENINFERENCE_HIDE_OUTPUTS: "true" };

/** The variables of each setup. A name is that of an application and its options, joined by `+`. */
const setups: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  adk: { OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT: "true" },
  "adk+no-text": { ADK_CAPTURE_MESSAGE_CONTENT_IN_SPANS: "false" },
  "langchain+openinference": {},
  "langchain+openinference+no-text": hidden,
  "openai-agents": {},
  "openai-agents+no-text": hidden,
  "pydantic-ai": {},
};

const wanted = process.argv.slice(2);
for (const name of wanted.length > 0 ? wanted : Object.keys(setups)) await record(name);

async function record(name: string): Promise<void> {
  const env = setups[name];
  if (env === undefined) throw new Error(`${name} is none of ${Object.keys(setups).join(", ")}`);
  const [application = "", ...options] = name.split("+");
  const { command } = await installedApplication(application);

  await using server = await startServerProcess({ executable: process.env["LEDGER"] });
  const model = new StandIn();
  await runTraced([...command, ...options, "stored"], {
    ledgerUrl: server.url,
    standIn: (request) => model.respond(request),
    env,
  });

  const contexts = await contextsBelow(createLedgerClient({ url: server.url }), "");
  const context = contexts.keys().find((id) => !id.startsWith("otel/") && id.endsWith(`/${scenario.chat}`));
  if (context === undefined) throw new Error(`${name} has not stored the chat`);
  await saveIfChanged({ scenario: "twins", name }, { head: { context, log: model.log }, contexts });
  console.log(`${name}: ${context}, ${contexts.size} contexts`);
}
