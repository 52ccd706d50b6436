/**
 * Runs a chat whose answers are cut, filtered, refused, empty and stopped through real libraries, and writes the recordings of the
 * scenario `endings`. It installs the pinned packages itself.
 *
 *   bun scripts/record-endings.ts [SETUP...]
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
import { setups as refunds } from "./trace-recorders/refunds/setups.ts";
import { runTraced } from "./trace-recorders/run-traced.ts";
import { saveIfChanged } from "./trace-recorders/save-if-changed.ts";

const folder = `${import.meta.dir}/trace-recorders`;
const hidden = { OPENINFERENCE_HIDE_INPUTS: "true", OPENINFERENCE_HIDE_OUTPUTS: "true" };

/** The variables of each setup. A name is that of a library and its options, joined by `+`. */
const setups: Readonly<Record<string, Readonly<Record<string, string>> | undefined>> = {
  "langchain+openinference": {},
  "langchain+openinference+no-text": hidden,
  "langchain+openinference+responses": {},
  "langchain+openllmetry": {},
  "langchain+langfuse": refunds["langchain+langfuse"]?.env,
  "langchain+langsmith": refunds["langchain+langsmith"]?.env,
  "openai-agents": {},
  "pydantic-ai": {},
  adk: refunds["adk"]?.env,
  "ai-sdk": {},
  openai: {},
  "openai+stream": {},
  "openai+responses": {},
  "openai+no-text": hidden,
  "openai-sdk+logfire": refunds["anthropic-sdk+logfire"]?.env,
  "openai-sdk+openllmetry": refunds["anthropic+openllmetry"]?.env,
  "anthropic-sdk": refunds["anthropic-sdk"]?.env,
  "anthropic-sdk+no-text": {},
};

const wanted = process.argv.slice(2);
for (const name of wanted.length > 0 ? wanted : Object.keys(setups)) await record(name);

async function record(name: string): Promise<void> {
  if (!(name in setups)) throw new Error(`${name} is none of ${Object.keys(setups).join(", ")}`);
  const [library = "", ...options] = name.split("+");
  const [program = ""] = (await installedApplication(library)).command;
  const script = `${folder}/endings/endings.${program === process.execPath ? "mjs" : "py"}`;

  await using server = await startServerProcess({ executable: process.env["LEDGER"] });
  const env = setups[name];
  await runTraced([program, script, library, ...options], { ledgerUrl: server.url, standIn, env });

  const contexts = await contextsBelow(createLedgerClient({ url: server.url }), "");
  const halves = [...contexts.keys()].filter((id) => id.endsWith(`/${scenario.chat}`));
  const context = halves.find((id) => !id.startsWith("otel/")) ?? halves[0];
  if (context === undefined) throw new Error(`${name} has not sent the chat`);
  await saveIfChanged({ scenario: "endings", name }, { head: { context }, contexts });
  console.log(`${name}: ${halves.join(", ")}`);
}
