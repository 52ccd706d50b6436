import { expect } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { agentShape } from "../../src/cli/import/shapes/coding-agents.ts";
import type { Conversation } from "../../src/readers/conversation.ts";
import { claudeShape, isTranscriptPath } from "../../src/readers/formats/claude/import.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { summaryOf } from "../../src/readers/summary.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { type AgentName, prompts } from "./programs.ts";
import { usage } from "./stand-in-model.ts";

export interface Recording {
  readonly modelCalls: number;
  /** By path within the home. */
  readonly files: Readonly<Record<string, string>>;
}

export function readRecording(name: AgentName): Recording {
  return loadRecording<Recording>({ scenario: "harbour", name }).head;
}

/** Returns the entries of a recording's transcripts, as one conversation below `chat`. */
export async function recordedContexts(
  name: AgentName,
  { files } = readRecording(name),
): Promise<Map<string, Entry[]>> {
  const contexts = await importedContexts(files);
  return new Map(Array.from(contexts, ([id, entries]) => [id.replace(/^[^/]+/, "chat"), entries]));
}

/** The ids lack the program and the project. */
export async function importedContexts(files: Recording["files"]): Promise<Map<string, Entry[]>> {
  const contexts = new Map<string, Entry[]>();
  for (const [path, text] of Object.entries(files)) {
    const lines = text.trimEnd().split("\n");
    const shape = isTranscriptPath(path)
      ? claudeShape(path, undefined)
      : await agentShape(`/${path}`, lines[0] ?? "");
    for (const { context = "", key, payload } of lines.flatMap((line) => [...(shape?.(line) ?? [])])) {
      const entries = contexts.getOrInsert(context.replace(/^[^/]+\//, ""), []);
      entries.push(create(EntrySchema, { key, payload, sequence: BigInt(entries.length + 1) }));
    }
  }
  return contexts;
}

const toolSteps = {
  codex: ["exec_command ok", "exec_command error", "spawn_agent ok", "wait_agent ok"],
  gemini: ["read_file ok", "read_file error", "invoke_agent ok", "complete_task ok"],
};

/** Compares a stored conversation with the one that `converse` has led. */
export function expectConversation(
  name: AgentName,
  found: Conversation | undefined,
  modelCalls: number,
): void {
  if (found === undefined) throw new Error("there is no conversation");
  expect(found.members.map(({ role }) => role)).toEqual(["main", "subagent"]);
  expect(summaryOf(found)).toMatchObject({
    source: name,
    firstQuestion: prompts[0],
    turns: prompts.length,
    toolCalls: 4,
    failures: 1,
    inputTokens: BigInt(modelCalls * usage.input),
    outputTokens: BigInt(modelCalls * usage.output),
    problem: "",
  });
  const { model = [], tool = [] } = Object.groupBy(stepsOf(found), ({ kind }) => kind);
  expect(model.map(({ tokens }) => tokens?.cached)).toEqual(Array(modelCalls).fill(usage.cached));
  expect(model.filter((step) => step.model === undefined)).toEqual([]);
  expect(tool.map((step) => `${step.tool} ${step.status}`)).toEqual(toolSteps[name]);
  const texts = found.messages.flatMap(({ role, agent = "", parts }) =>
    parts.flatMap((part) => ("text" in part ? `${agent} ${role} ${part.kind}: ${part.text}`.trim() : [])),
  );
  expect(texts).toEqual([
    `user text: ${prompts[0]}`,
    expect.stringMatching(/^assistant reasoning: .*Plan.* The note has it\.$/),
    "assistant text: I will look.",
    "assistant text: The harbour opens at nine.",
    `user text: ${prompts[1]}`,
    "subagent task text: Count the boats",
    ...(name === "codex"
      ? ["subagent assistant text: Seven boats.", expect.stringMatching(/^notice text: .*Seven boats/)]
      : []),
    "assistant text: There are seven.",
    `summary text: ${name === "codex" ? "Goodbye." : "<state_snapshot>The story so far.</state_snapshot>"}`,
    "system notice: The history was compacted.",
    `user text: ${prompts[2]}`,
    "assistant text: Goodbye.",
  ]);
}
