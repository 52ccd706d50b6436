/**
 * Runs real libraries with a stand-in model, and writes what they have traced or stored to test/recordings.
 *
 *   bun scripts/record.ts SCENARIO [SETUP...]           see scripts/trace-recorders/scenarios.ts; installs the pinned packages
 *   bun scripts/record.ts stores PYTHON [RECORDER...]   see scripts/recorders/run-recorders.ts
 *
 * The variable LEDGER names another executable than the built one.
 *
 * @module
 */

import { createLedgerClient } from "../src/client/index.ts";
import type { Entry } from "../src/gen/converge/context/v1/context_pb.ts";
import { contextsBelow } from "../test/recordings/recordings.ts";
import { builtExecutable } from "../test/support/built-executable.ts";
import { startServerProcess } from "../test/support/server-process.ts";
import { runRecorders } from "./recorders/run-recorders.ts";
import shop from "./trace-recorders/refunds/scenario.json" with { type: "json" };
import { saveIfChanged } from "./trace-recorders/save-if-changed.ts";
import { chosen, scenarios } from "./trace-recorders/scenarios.ts";

const [scenario = "", ...wanted] = process.argv.slice(2);
const executable = process.env["LEDGER"] ?? (await builtExecutable());
await (scenario === "stores" ? runRecorders(executable, wanted) : recordTraces());

async function recordTraces(): Promise<void> {
  const { setups, run } = chosen(scenarios, scenario);
  for (const name of wanted.length > 0 ? wanted : Object.keys(setups)) {
    const env = chosen(setups, name);
    await using server = await startServerProcess({ executable });
    const { chat = shop.chat, ...facts } = await run({ name, server, env });
    const contexts = await contextsBelow(createLedgerClient({ url: server.url }), "");
    const halves =
      chat === null ? latestTrace(contexts) : [...contexts.keys()].filter((id) => id.endsWith(`/${chat}`));
    const context = halves.find((id) => !id.startsWith("otel/")) ?? halves[0];
    if (context === undefined) throw new Error(`${name} has not sent the chat`);
    await saveIfChanged({ scenario, name }, { head: { context, ...facts }, contexts });
  }
}

/** Of a chat without an id, the trace of the last request has the longest history. */
function latestTrace(contexts: ReadonlyMap<string, readonly Entry[]>): string[] {
  const timeOf = (id: string): bigint => contexts.get(id)?.at(-1)?.appendedAtNs ?? 0n;
  const traces = [...contexts.keys()].filter((id) => id.startsWith("otel/traces/"));
  return traces.sort((one, other) => Number(timeOf(one) - timeOf(other))).slice(-1);
}
