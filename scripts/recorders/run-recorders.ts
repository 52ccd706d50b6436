/**
 * Runs each framework with a stand-in model, and writes what it has stored to test/recordings. It needs `unshare -n` and `ip`: the
 * frameworks run in a network with only loopback.
 *
 * @module
 */

import { readdirSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { basename } from "node:path";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { type Report, writeRecording } from "../../test/console/recording.ts";
import { type ChatReport, writeChat } from "../../test/conversations/recorded-chats.ts";
import { temporaryDirectory } from "../../test/store/temporary-directory.ts";
import { startServerProcess } from "../../test/support/server-process.ts";
import { callLog } from "./call-log.ts";
import { answerCompletion, answerContent } from "./garden-apis.ts";
import { answerMessages } from "./messages-api.ts";
import { type ContextsReport, saveContexts, saveScenario, type ScenarioReport } from "./scenario-report.ts";
import { projectRoot } from "../steps/project.ts";

type AnyReport = Report | ChatReport | ScenarioReport | ContextsReport;

/** `python` has the frameworks. `wanted` are names of files in test/adapters/recorders or in this folder. */
export async function runRecorders(
  executable: string,
  [python, ...wanted]: readonly string[],
): Promise<void> {
  if (python === undefined) throw new Error("give the path of a Python that has the frameworks");
  if (Object.keys(networkInterfaces()).join() !== "lo") {
    const isolated = ["unshare", "-n", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
    process.exit(await Bun.spawn([...isolated, ...process.argv], { stdout: "inherit" }).exited);
  }

  await using server = await startServerProcess({ executable });
  using api = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    routes: {
      "/v1/messages": answerMessages,
      "/v1/chat/completions": answerCompletion,
      "/v1beta/models/*": answerContent,
    },
  });
  const ledger = createLedgerClient({ url: server.url });
  const recorders = ["test/adapters/recorders", "scripts/recorders"].flatMap((folder) =>
    readdirSync(`${projectRoot}/${folder}`)
      .filter((name) => /^record[-_]/.test(name) && (wanted.length === 0 || wanted.includes(name)))
      .map((name) => `${projectRoot}/${folder}/${name}`),
  );

  for (const recorder of recorders) {
    using home = temporaryDirectory();
    const env = {
      PATH: process.env["PATH"],
      HOME: home.path,
      TMPDIR: home.path,
      PYTHONPATH: `${projectRoot}/python/src`,
      LEDGER: executable,
      CONVERGE_LEDGER_URL: server.url,
      ANTHROPIC_BASE_URL: api.url.origin,
      ANTHROPIC_API_KEY: "dummy",
      OPENAI_BASE_URL: `${api.url.origin}/v1`,
      OPENAI_API_KEY: "dummy",
      GOOGLE_GEMINI_BASE_URL: api.url.origin,
      GOOGLE_API_KEY: "dummy",
      CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC: "1",
    };
    const program = recorder.endsWith(".py") ? python : process.execPath;
    const run = Bun.spawn([program, recorder], { cwd: home.path, env, timeout: 180_000 });
    const lines = (await run.stdout.text()).split("\n").filter((line) => line.startsWith("{"));
    if ((await run.exited) !== 0) throw new Error(`${basename(recorder)} has failed`);
    for (const line of lines) await save(JSON.parse(line) as AnyReport, ledger, home.path);
    console.log(`${basename(recorder)}: ${lines.length} recordings`);
  }
}

async function save(report: AnyReport, ledger: LedgerClient, home: string): Promise<void> {
  if ("truth" in report) await saveScenario(report, ledger, home);
  else if ("prompts" in report) await writeChat(report, callLog, ledger, home);
  else if ("scenario" in report) await saveContexts(report, ledger, home);
  else await writeRecording(report, await Array.fromAsync(ledger.get(report.context)), home);
}
