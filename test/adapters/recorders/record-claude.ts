// A session of the Claude Agent SDK for JavaScript, with parallel tool calls and a turn that is undone.
import { getSessionMessages, type Options, query, type SessionMessage } from "@anthropic-ai/claude-agent-sdk";
import { LedgerSessionStore } from "../../../src/adapters/claude-agent/index.ts";
import { report, url } from "./report.ts";

interface Block {
  readonly type: string;
  readonly text?: string;
  readonly thinking?: string;
  readonly id?: string;
  readonly name?: string;
  readonly input?: unknown;
  readonly tool_use_id?: string;
  readonly content?: string;
  readonly is_error?: boolean;
}

interface Body {
  readonly id?: string;
  readonly role: string;
  readonly model?: string;
  readonly content: string | readonly Block[];
  readonly usage?: Readonly<Record<"input_tokens" | "cache_read_input_tokens" | "output_tokens", number>>;
}

const sessionStore = new LedgerSessionStore({ url });
const sessionId = crypto.randomUUID();

async function say(prompt: string, options: Options): Promise<SessionMessage[]> {
  await Array.fromAsync(
    query({ prompt, options: { sessionStore, model: "stand-in", tools: ["Read"], ...options } }),
  );
  return await getSessionMessages(sessionId, { sessionStore });
}

function lineOf(role: string, block: Block): string {
  if (block.type === "text") return `${role}: ${block.text}`;
  if (block.type === "thinking") return `reasoning: ${block.thinking}`;
  if (block.type === "tool_use") return `call ${block.id} ${block.name} ${JSON.stringify(block.input)}`;
  return `${block.is_error ? "error" : "result"} ${block.tool_use_id} ${block.content}`;
}

/** Each block of a response is a message of the SDK, and repeats the usage. */
function linesOf({ id, role, model, content, usage }: Body, at: number, all: readonly Body[]): string[] {
  const lines =
    typeof content === "string" ? [`${role}: ${content}`] : content.map((block) => lineOf(role, block));
  if (usage === undefined || all.findLastIndex((body) => body.id === id) !== at) return lines;
  return [
    ...lines,
    `tokens ${usage.input_tokens + usage.cache_read_input_tokens} ${usage.output_tokens} ${model}`,
  ];
}

await Bun.write("notes.txt", "Ferns like shade");
const resumeSessionAt = (await say("Read the notes", { sessionId })).at(-1)?.uuid ?? "";
await say("Sell the fern", { resume: sessionId });
const messages = await say("Keep the fern", { resume: sessionId, resumeSessionAt });
const context = await sessionStore.contextOf({
  projectKey: process.cwd().replaceAll(/[^a-z\d]/gi, "-"),
  sessionId,
});
report("claude", context, messages.map(({ message }) => message as Body).flatMap(linesOf));
