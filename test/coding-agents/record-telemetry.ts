/**
 * Records what Claude Code and Codex send about themselves: `bun scripts/build.ts`, `bun install` in this folder, then
 * `bun record-telemetry.ts [PROGRAM[+traces|+redacted|+retry]...]`.
 *
 * @module
 */

import { mkdtemp, rm } from "node:fs/promises";
import { saveIfChanged } from "../../scripts/trace-recorders/save-if-changed.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { contextsBelow } from "../recordings/recordings.ts";
import type { Truth } from "../recordings/truth.ts";
import { startServerProcess } from "../support/server-process.ts";
import { leadFerry, type Log } from "./ferry.ts";
import { ask, type Place, tools } from "./programs.ts";
import { type Answer, startModel, usage } from "./stand-in-model.ts";
import { claudeTelemetry, codexTelemetry, person } from "./telemetry-setups.ts";
import { transcriptsIn } from "./transcript-files.ts";

const programs = {
  claude: {
    library: "Claude Code's telemetry",
    packageName: "@anthropic-ai/claude-code",
    settings: claudeTelemetry,
  },
  codex: { library: "Codex's telemetry", packageName: "@openai/codex", settings: codexTelemetry },
};
type Name = keyof typeof programs;

const all = [
  "claude",
  "claude+traces",
  "claude+redacted",
  "codex",
  "codex+traces",
  "codex+redacted",
  "codex+retry",
];
const wanted = process.argv.slice(2);
for (const setup of wanted.length > 0 ? wanted : all) await record(setup);

async function record(setup: string): Promise<void> {
  const [name, option] = setup.split("+") as [Name, string?];
  const { library, packageName, settings } = programs[name];
  await using server = await startServerProcess({ executable: process.env["LEDGER"] });
  // Codex does not run its tools with a home in /tmp or /dev.
  const home = await mkdtemp("/var/tmp/converge-ledger-agent-");
  const options = { hasText: option !== "redacted", hasTraces: option === "traces" };
  const place = { home, hooks: {}, ...settings(server.url, options) };
  const { log, path } = option === "retry" ? await leadRetry(place) : await leadFerry(name, place);
  const session = path.slice(-42, -".jsonl".length);
  const stored = await contextsBelow(createLedgerClient({ url: server.url }), "otel/");
  const context = [...stored.keys()].find((id) => id.endsWith(session)) ?? "";
  const contexts = withoutIdleTraces(stored);
  const sent = textOf([...contexts.values()].flat());
  const version = /"service\.version":"([^"]+)"/.exec(textOf(contexts.get(context) ?? []))?.[1] ?? "";
  const truth: Truth = {
    library:
      library +
      (option === undefined
        ? ""
        : `, ${{ traces: "with traces", redacted: "without texts", retry: "with a retry" }[option]}`),
    versions: { [packageName]: version },
    shapes:
      option === "retry"
        ? ["failure"]
        : ["subagent", "side call", "parallel tools", "rejection", ...(name === "claude" ? ["failure"] : [])],
    user: person,
    ...(option === "retry" ? log : name === "claude" ? sentByClaude(log) : sentByCodex(log, sent)),
    untold: {
      ...(!options.hasText && {
        questions: "Prompts are redacted by default.",
        answers: "Answers are not sent by default.",
      }),
      ...(name === "claude" &&
        !options.hasTraces && { reasoning: "Only its traces count the tokens of reasoning." }),
    },
  };
  // The transcripts are for the tests of a session that is also imported.
  const files = option === "retry" ? {} : await transcriptsIn(home);
  await saveIfChanged(
    { scenario: "ferry", name: `${name}-otel${option ? `+${option}` : ""}` },
    { head: { context, truth, files }, contexts },
    home,
  );
  await rm(home, { recursive: true });
}

/** Unlike its transcript, its events have the call that writes a summary. */
function sentByClaude(log: Log): Log {
  const modelCalls = log.modelCalls.map((call) => {
    const { untold: _, ...told } = call;
    return told;
  });
  return { ...log, modelCalls: [...modelCalls, { input: 0, output: 0, failed: true }], failedRuns: 0 };
}

/** The subagent's call is in a conversation of its own. After a failure, `codex exec` may exit without sending its last events. */
function sentByCodex(log: Log, sent: string): Log {
  const turns = log.turns.filter(({ question, answer }) => answer !== undefined || sent.includes(question));
  const failed = sent.includes('"http 400"') ? [{ input: 0, output: 0, failed: true }] : [];
  return { ...log, turns, modelCalls: [...log.modelCalls.slice(1), ...failed], failedRuns: 0 };
}

/** One turn of Codex whose first request fails. */
async function leadRetry(place: Place): Promise<{ log: Log; path: string }> {
  await Bun.write(`${place.home}/shop/note.txt`, "The ferry leaves at nine.\n");
  const [question, answer, call] = [
    "When does the ferry leave?",
    "It leaves at nine.",
    tools.codex.read("note.txt"),
  ];
  const steps: Answer[] = [{ error: "The model is overloaded.", status: 500 }, { calls: [call] }];
  using model = startModel(() => steps.shift() ?? { text: answer });
  await ask("codex", place, model, question);
  const { input, output, cached, thoughts: reasoning } = usage;
  const counted = { input, output, cached, reasoning };
  const log = {
    turns: [{ question, answer }],
    modelCalls: [{ input: 0, output: 0, failed: true }, counted, counted],
    toolCalls: [{ name: call.name, status: "ok" }],
    failedRuns: 0,
  };
  return { log, path: Object.keys(await transcriptsIn(place.home))[0] ?? "" };
}

/** Codex traces each of its start-ups in a thousand spans. */
function withoutIdleTraces(contexts: ReadonlyMap<string, Entry[]>): Map<string, Entry[]> {
  const isIdle = ([id, entries]: [string, Entry[]]): boolean =>
    id.startsWith("otel/traces/") && !/"(?:session|conversation)\.id"/.test(textOf(entries));
  return new Map([...contexts].filter((context) => !isIdle(context)));
}

function textOf(entries: readonly Entry[]): string {
  return entries.map(({ payload }) => new TextDecoder().decode(payload)).join("\n");
}
