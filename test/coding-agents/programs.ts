/**
 * Runs the real coding agents in a home of their own, with a stand-in model.
 *
 * @module
 */

import { claudeCode, environmentOf } from "../adapters/claude-agent/claude-code.ts";
import { type Answer, type Call, type Script, type StandInModel, startModel } from "./stand-in-model.ts";

export const agentNames = ["codex", "gemini"] as const;
export type AgentName = (typeof agentNames)[number];
export type ProgramName = AgentName | "claude";

export interface Place {
  readonly home: string;
  /** The `hooks` of the agent's settings. */
  readonly hooks: object;
  /** Further variables of the program. */
  readonly env?: Readonly<Record<string, string>>;
  /** The table `otel` of Codex's settings, as TOML. */
  readonly otel?: string;
}

export const prompts = ["When does the harbour open?", "How many boats are there?", "Thank you."];

const namespace = "multi_agent_v1";
const task = "Count the boats";
const noTelemetry = '{ exporter = "none", metrics_exporter = "none" }';

export const tools: Record<ProgramName, { read: (file: string) => Call; delegation: Call }> = {
  claude: {
    read: (file_path) => ({ name: "Read", args: { file_path } }),
    delegation: { name: "Agent", args: { description: "Count", prompt: task, run_in_background: false } },
  },
  codex: {
    read: (file) => ({ name: "exec_command", args: { cmd: `cat ${file}` } }),
    delegation: { name: "spawn_agent", namespace, args: { fork_context: true, message: task } },
  },
  gemini: {
    read: (file_path) => ({ name: "read_file", args: { file_path } }),
    delegation: { name: "invoke_agent", args: { agent_name: "generalist", prompt: task } },
  },
};

/** Each takes the main agent's answers from `steps`, and plays the subagent. */
export const scripts: Record<ProgramName, (steps: Answer[]) => Script> = {
  claude(steps) {
    return (request) => {
      const { messages } = JSON.parse(request) as { messages: unknown[] };
      if (JSON.stringify(messages[0]).includes(task)) return { text: "Seven boats." };
      return steps.shift() ?? { text: "Goodbye." };
    };
  },
  codex(steps) {
    let isWaiting = false;
    return (request) => {
      const { client_metadata } = JSON.parse(request) as { client_metadata: unknown };
      if (JSON.stringify(client_metadata).includes("parent_thread_id")) return { text: "Seven boats." };
      const subagent = /agent_id\\":\\"([\w-]+)/.exec(request)?.[1];
      if (subagent === undefined || isWaiting) return steps.shift() ?? { text: "Goodbye." };
      isWaiting = true;
      return { calls: [{ name: "wait_agent", namespace, args: { targets: [subagent] } }] };
    };
  },
  gemini(steps) {
    return (request) =>
      request.includes('"name":"complete_task"')
        ? { calls: [{ name: "complete_task", args: { result: { response: "Seven boats." } } }] }
        : (steps.shift() ?? { text: "Goodbye." });
  },
};

function mainSteps(name: AgentName): Answer[] {
  const { read, delegation } = tools[name];
  return [
    { thought: "**Plan** The note has it.", text: "I will look.", calls: [read("note.txt")] },
    { calls: [read("missing.txt")] },
    { text: "The harbour opens at nine." },
    { calls: [delegation] },
    { text: "There are seven." },
  ];
}

/** A run with two tool calls, a resumed one with a subagent, and one that compacts the history. Returns the model's requests. */
export async function converse(name: AgentName, place: Place): Promise<string[]> {
  using model = startModel(scripts[name](mainSteps(name)));
  await Bun.write(`${place.home}/shop/note.txt`, "The gates are unlocked at nine.\n");
  for (const [turn, prompt] of prompts.entries())
    await ask(name, place, model, prompt, { resumes: turn > 0, compacts: turn === 2 });
  return model.requests;
}

export interface RunOptions {
  readonly resumes?: boolean;
  readonly compacts?: boolean;
  /** The program is expected to end with an error. */
  readonly fails?: boolean;
  readonly flags?: readonly string[];
}

export async function ask(
  name: ProgramName,
  { home, hooks, env, otel = noTelemetry }: Place,
  model: StandInModel,
  prompt: string,
  options: RunOptions = {},
): Promise<void> {
  const { compacts = false, fails = false } = options;
  const files = {
    claude: { "settings.json": JSON.stringify({ hooks }) },
    codex: codexFiles(hooks, model.url, compacts, otel),
    gemini: geminiFiles(hooks, home, compacts),
  }[name];
  for (const [file, text] of Object.entries(files)) await Bun.write(`${home}/.${name}/${file}`, text);
  const child = Bun.spawn([...commandOf(name, options), prompt], {
    cwd: `${home}/shop`,
    env: {
      ...(name === "claude" && environmentOf(home, new URL(model.url))),
      HOME: home,
      PATH: process.env["PATH"],
      STAND_IN_KEY: "made-up",
      GEMINI_API_KEY: "made-up",
      GOOGLE_GEMINI_BASE_URL: model.url,
      ...env,
    },
    stdio: ["ignore", "ignore", "pipe"],
    timeout: 100_000,
  });
  const report = await child.stderr.text();
  if (((await child.exited) !== 0 && !fails) || /hook.*failed/i.test(report))
    throw new Error(`${name} failed: ${report}`);
}

function commandOf(name: ProgramName, { resumes = false, flags = [] }: RunOptions): string[] {
  if (name === "claude")
    return [
      claudeCode,
      "--permission-mode",
      "default",
      ...(resumes ? ["--continue"] : []),
      ...flags,
      "--print",
    ];
  const program = `${import.meta.dir}/node_modules/.bin/${name}`;
  if (name === "gemini")
    return [
      program,
      "--model",
      "gemini-2.5-flash",
      ...(resumes ? ["--resume", "latest"] : []),
      ...flags,
      "--prompt",
    ];
  // A person trusts a hook of Codex once, with /hooks.
  const trust = ["--skip-git-repo-check", "--dangerously-bypass-hook-trust"];
  return [program, "exec", ...trust, ...(resumes ? ["resume", "--last"] : []), ...flags];
}

function codexFiles(hooks: object, url: string, compacts: boolean, otel: string): Record<string, string> {
  const config = `model = "stand-in"
model_provider = "local"
check_for_update_on_startup = false
${compacts ? "model_auto_compact_token_limit = 50" : ""}
analytics = { enabled = false }
feedback = { enabled = false }
otel = ${otel}
features = { plugins = false, apps = false, daemon_auto_start = false, daemon_updates = false }
model_providers.local = { name = "local", base_url = "${url}/v1", env_key = "STAND_IN_KEY" }
`;
  return { "config.toml": config, "hooks.json": JSON.stringify({ hooks }) };
}

function geminiFiles(hooks: object, home: string, compacts: boolean): Record<string, string> {
  const settings = {
    general: { enableAutoUpdate: false, enableAutoUpdateNotification: false },
    privacy: { usageStatisticsEnabled: false },
    telemetry: { enabled: false },
    security: { auth: { selectedType: "gemini-api-key" } },
    model: compacts ? { compressionThreshold: 0.000_01 } : {},
    hooks,
  };
  return {
    "settings.json": JSON.stringify(settings),
    "trustedFolders.json": JSON.stringify({ [`${home}/shop`]: "TRUST_FOLDER" }),
  };
}
