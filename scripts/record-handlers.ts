/**
 * Runs handlers with differing arguments under the decorators of real tracers, with a stand-in model, and writes the stored traces to
 * test/recordings/otel. It installs the pinned packages itself.
 *
 *   bun scripts/record-handlers.ts
 *
 * The variable LEDGER names another executable than the built one.
 *
 * @module
 */

import { createLedgerClient } from "../src/client/index.ts";
import { contextsBelow } from "../test/recordings/recordings.ts";
import { startServerProcess } from "../test/support/server-process.ts";
import turns from "./trace-recorders/handlers/turns.json" with { type: "json" };
import { replyResponse } from "./trace-recorders/model-apis.ts";
import { pythonWith } from "./trace-recorders/python-with.ts";
import { runTraced } from "./trace-recorders/run-traced.ts";
import { saveIfChanged } from "./trace-recorders/save-if-changed.ts";

const folder = `${import.meta.dir}/trace-recorders/handlers`;
const tracers: Readonly<Record<string, Record<string, string>>> = {
  langfuse: { LANGFUSE_PUBLIC_KEY: "ledger", LANGFUSE_SECRET_KEY: "none" },
  langsmith: { LANGSMITH_TRACING: "true", LANGSMITH_TRACING_MODE: "otel" },
  openinference: {},
};

let calls = 0;
const python = await pythonWith("handlers", [`${folder}/requirements.txt`]);
for (const [name, env] of Object.entries(tracers)) {
  await using server = await startServerProcess({ executable: process.env["LEDGER"] });
  await runTraced([python, `${folder}/handlers.py`, name], { ledgerUrl: server.url, standIn, env });
  const contexts = await contextsBelow(createLedgerClient({ url: server.url }), "otel/");
  await saveIfChanged(
    { scenario: "handlers", name },
    { head: { context: "otel/shop/positional-3" }, contexts },
  );
}

async function standIn(request: Request): Promise<Response> {
  const body = await request.text();
  const text = turns.find(({ document }) => body.includes(document))?.answer;
  const usage = { input: 60, output: 8, cached: 0 };
  return replyResponse("completions", {
    id: `chatcmpl-${(calls += 1)}`,
    model: "small-1",
    text,
    calls: [],
    usage,
  });
}
