/**
 * Leads a coding agent through a conversation with parallel tools, a rejection, a subagent, a failure of the API and a
 * compaction, and then through one turn in a fork of it.
 *
 * @module
 */

import type { TrueModelCall, Truth } from "../recordings/truth.ts";
import { ask, type Place, type ProgramName, type RunOptions, scripts, tools } from "./programs.ts";
import { type Answer, type Call, type StandInModel, startModel, usage } from "./stand-in-model.ts";
import { transcriptsIn } from "./transcript-files.ts";

export type Log = Pick<Truth, "turns" | "modelCalls" | "toolCalls" | "failedRuns">;

/** Claude Code tries other settings and models before it gives up. */
const retriesMax = 100;
/** Claude Code needs a permission for its call. The others have a rule against theirs. */
const forbidden: Record<ProgramName, Call> = {
  claude: { name: "Write", args: { file_path: "fares.txt", content: "Free" } },
  codex: { name: "exec_command", args: { cmd: "touch fares.txt" } },
  gemini: { name: "read_file", args: { file_path: "fares.txt" } },
};
const files = {
  "shop/note.txt": "The ferry leaves at nine.\n",
  ".codex/rules/default.rules": 'prefix_rule(pattern = ["touch"], decision = "forbidden")\n',
  ".gemini/policies/fares.toml":
    '[[rule]]\ntoolName = "read_file"\nargsPattern = "fares"\ndecision = "deny"\npriority = 500\n',
};

/** Returns the facts of the conversation without the fork, and the path of its main transcript. */
export async function leadFerry(name: ProgramName, place: Place): Promise<{ log: Log; path: string }> {
  const { home } = place;
  for (const [path, text] of Object.entries(files)) await Bun.write(`${home}/${path}`, text);
  const steps: Answer[] = [];
  using model = startModel(scripts[name](steps));
  const turns: Log["turns"][number][] = [];
  async function run(prompt: string, answers: Answer[], options: RunOptions = {}): Promise<void> {
    steps.splice(0, Infinity, ...answers);
    await ask(name, place, model, prompt, { resumes: turns.length > 0, ...options });
  }
  async function turn(question: string, answers: Answer[], options?: RunOptions): Promise<void> {
    await run(question, answers, options);
    const answer = model.answers.at(-1)?.text;
    turns.push({ question, ...(answer !== undefined && { answer }) });
  }

  const { read, delegation } = tools[name];
  await turn("When does the ferry leave?", [
    {
      thought: "**Plan** A note may have it.",
      calls: [read("note.txt"), { ...read("missing.txt"), status: "error" }],
    },
    { calls: [{ ...forbidden[name], status: "rejected" }] },
    { text: "It leaves at nine." },
  ]);
  const [path = ""] = Object.keys(await transcriptsIn(home)).filter((each) => each.endsWith(".jsonl"));
  await turn("How many boats are there?", [{ calls: [delegation] }, { text: "There are seven." }]);
  const summary = { text: "<summary>The story so far.</summary>" };
  if (name === "claude") await run("/compact", [summary, summary]);
  await turn("Is it on time?", [...(name === "codex" ? [summary] : []), { text: "It is." }], {
    compacts: true,
  });
  await turn("And tomorrow?", Array<Answer>(retriesMax).fill({ error: "The model is out of order." }), {
    fails: true,
  });
  const log = { turns, ...callsOf(model, name, summary) };

  const thread = path.slice(-42, -".jsonl".length);
  const flags = {
    claude: ["--resume", thread, "--fork-session"],
    codex: ["fork", thread],
    gemini: ["--session-file", `${home}/${path}`],
  }[name];
  await run("And on Sunday?", [{ text: "At ten." }], { resumes: false, flags });
  if (name === "codex") await run("Review the fares.", [], { resumes: false, flags: ["review"] });
  return { log, path };
}

function callsOf(
  { answers, summaryRequests }: StandInModel,
  name: ProgramName,
  summary: Answer,
): Omit<Log, "turns"> {
  const { input, output, cached, thoughts: reasoning } = usage;
  const call: TrueModelCall = {
    input,
    output,
    cached,
    reasoning,
    cacheWritten: name === "claude" ? usage.cacheWritten : 0,
  };
  const unlogged = { ...call, untold: "The transcript lacks the call that writes a summary." };
  const answered = answers.filter(({ error }) => error === undefined);
  return {
    modelCalls: [
      ...answered.map((answer) => (answer === summary && name === "claude" ? unlogged : call)),
      ...summaryRequests.map(() => unlogged),
    ],
    toolCalls: answers.flatMap(({ calls = [] }) =>
      calls.map(({ name: tool, status = "ok" }) => ({ name: tool, status })),
    ),
    failedRuns: answered.length < answers.length ? 1 : 0,
  };
}
