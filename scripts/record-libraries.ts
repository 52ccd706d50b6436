/**
 * Runs the scenario `refunds` through real libraries with a stand-in model, and writes the truth and the stored traces to
 * test/recordings/otel. It installs the pinned packages itself.
 *
 *   bun scripts/record-libraries.ts [SETUP...]
 *
 * scripts/trace-recorders/refunds/setups.ts lists the setups. The variable LEDGER names another executable than the built one.
 *
 * @module
 */

import { createLedgerClient } from "../src/client/index.ts";
import { contextsBelow } from "../test/recordings/recordings.ts";
import type { Truth } from "../test/recordings/truth.ts";
import { startServerProcess } from "../test/support/server-process.ts";
import { installedApplication } from "./trace-recorders/refunds/applications.ts";
import scenario from "./trace-recorders/refunds/scenario.json" with { type: "json" };
import { setups } from "./trace-recorders/refunds/setups.ts";
import { StandIn } from "./trace-recorders/refunds/stand-in.ts";
import { runTraced } from "./trace-recorders/run-traced.ts";
import { saveIfChanged } from "./trace-recorders/save-if-changed.ts";

const wanted = process.argv.slice(2);
for (const name of wanted.length > 0 ? wanted : Object.keys(setups)) await record(name);

async function record(name: string): Promise<void> {
  const setup = setups[name];
  if (setup === undefined) throw new Error(`${name} is none of ${Object.keys(setups).join(", ")}`);
  const { packages, env, untoldSummary, untoldRetry, chat = scenario.chat, ...description } = setup;
  const [application = "", ...options] = name.split("+");
  const { command, versions } = await installedApplication(application);

  await using server = await startServerProcess({ executable: process.env["LEDGER"] });
  const model = new StandIn(untoldSummary, untoldRetry);
  await runTraced([...command, ...options], {
    ledgerUrl: server.url,
    standIn: (request) => model.respond(request),
    env,
  });

  const truth: Truth = {
    ...description,
    versions: Object.fromEntries(packages.map((each) => [each, versions.get(each) ?? "unknown"])),
    user: scenario.user,
    ...model.log,
  };
  const contexts = await contextsBelow(createLedgerClient({ url: server.url }), "otel/");
  await saveIfChanged(
    { scenario: "refunds", name },
    { head: { context: `otel/shop/${chat}`, truth }, contexts },
  );
  const answers = truth.turns.filter(({ answer }) => answer !== undefined);
  console.log(
    `${name}: ${answers.length} answers, ${truth.modelCalls.length} model calls, ${truth.toolCalls.length} tool calls`,
  );
}
