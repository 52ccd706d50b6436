/**
 * Runs the real Codex and Gemini CLI in a home of their own, through one conversation with a stand-in model.
 *
 * @module
 */

import { type Answer, type Call, type Script, type StandInModel, startModel } from "./stand-in-model.ts";

export const agentNames = ["codex", "gemini"] as const;
export type AgentName = (typeof agentNames)[number];

export interface Place {
  readonly home: string;
  /** The `hooks` of the agent's settings. */
  readonly hooks: object;
}

export const prompts = ["When does the harbour open?", "How many boats are there?", "Thank you."];

const scripts: Record<AgentName, () => Script> = {
  codex() {
    const namespace = "multi_agent_v1";
    const steps = mainSteps((file) => ({ name: "exec_command", args: { cmd: `cat ${file}` } }), {
      name: "spawn_agent",
      namespace,
      args: { fork_context: true, message: "Count the boats" },
    });
    let isWaiting = false;
    return (request) => {
      const { client_metadata } = JSON.parse(request) as { client_metadata: unknown };
      if (JSON.stringify(client_metadata).includes("parent_thread_id")) return { text: "Seven boats." };
      const subagent = /agent_id\\":\\"([\w-]+)/.exec(request)?.[1];
      if (subagent === undefined || isWaiting) return steps.shift() ?? { text: "Goodbye." };
      isWaiting = true;
      return { call: { name: "wait_agent", namespace, args: { targets: [subagent] } } };
    };
  },
  gemini() {
    const steps = mainSteps((file_path) => ({ name: "read_file", args: { file_path } }), {
      name: "invoke_agent",
      args: { agent_name: "generalist", prompt: "Count the boats" },
    });
    return (request) =>
      request.includes('"name":"complete_task"')
        ? { call: { name: "complete_task", args: { result: { response: "Seven boats." } } } }
        : (steps.shift() ?? { text: "Goodbye." });
  },
};

function mainSteps(read: (file: string) => Call, delegation: Call): Answer[] {
  return [
    { thought: "**Plan** The note has it.", text: "I will look.", call: read("note.txt") },
    { call: read("missing.txt") },
    { text: "The harbour opens at nine." },
    { call: delegation },
    { text: "There are seven." },
  ];
}

/** A run with two tool calls, a resumed one with a subagent, and one that compacts the history. Returns the model's requests. */
export async function converse(name: AgentName, place: Place): Promise<string[]> {
  using model = startModel(scripts[name]());
  await Bun.write(`${place.home}/shop/note.txt`, "The gates are unlocked at nine.\n");
  for (const [turn, prompt] of prompts.entries())
    await ask(name, place, model, prompt, { resumes: turn > 0, compacts: turn === 2 });
  return model.requests;
}

export async function ask(
  name: AgentName,
  { home, hooks }: Place,
  model: StandInModel,
  prompt: string,
  { resumes = false, compacts = false } = {},
): Promise<void> {
  const files =
    name === "codex" ? codexFiles(hooks, model.url, compacts) : geminiFiles(hooks, home, compacts);
  for (const [file, text] of Object.entries(files)) await Bun.write(`${home}/.${name}/${file}`, text);
  // A person trusts a hook of Codex once, with /hooks.
  const args =
    name === "codex"
      ? [
          "exec",
          "--skip-git-repo-check",
          "--dangerously-bypass-hook-trust",
          ...(resumes ? ["resume", "--last"] : []),
        ]
      : ["--model", "gemini-2.5-flash", ...(resumes ? ["--resume", "latest"] : []), "--prompt"];
  const child = Bun.spawn([`${import.meta.dir}/node_modules/.bin/${name}`, ...args, prompt], {
    cwd: `${home}/shop`,
    env: {
      HOME: home,
      PATH: process.env["PATH"],
      STAND_IN_KEY: "made-up",
      GEMINI_API_KEY: "made-up",
      GOOGLE_GEMINI_BASE_URL: model.url,
    },
    stdio: ["ignore", "ignore", "pipe"],
    timeout: 100_000,
  });
  const report = await child.stderr.text();
  if ((await child.exited) !== 0 || /hook.*failed/i.test(report))
    throw new Error(`${name} failed: ${report}`);
}

function codexFiles(hooks: object, url: string, compacts: boolean): Record<string, string> {
  const config = `model = "stand-in"
model_provider = "local"
check_for_update_on_startup = false
${compacts ? "model_auto_compact_token_limit = 50" : ""}
analytics = { enabled = false }
feedback = { enabled = false }
otel = { exporter = "none", metrics_exporter = "none" }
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
