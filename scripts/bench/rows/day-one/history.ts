/**
 * A generated history of Claude Code, with subagents, forks, and answers whose lines repeat their tokens.
 *
 * @module
 */

import { proseWriter } from "../agents/messages.ts";

export interface History {
  bytes: number;
  /** By day in UTC, with each call once. */
  readonly tokens: Map<string, number>;
  /** By conversation, forks aside: the bytes of its prompts and answers. */
  readonly talkBytes: Map<string, number>;
  /** The conversations that have edited `soughtFile`. All have read it. */
  readonly editors: Set<string>;
}

export const soughtFile = "src/fares.ts";
/** In the first prompt of each conversation, and in the output of tools. */
export const soughtWords = "ferry timetable";

const turns = 8;
const readsPerTurn = 12;
const startMs = Date.UTC(2026, 2, 1);
const sessionGapMs = 7.5 * 3_600_000;
const lineGapMs = 10_000;

export async function writeHistory(home: string, sessions: number): Promise<History> {
  const history: History = { bytes: 0, tokens: new Map(), talkBytes: new Map(), editors: new Set() };
  const prose = proseWriter();
  for (let number = 0; number < sessions; number += 1) {
    const cwd = `/shop${number % 5}`;
    const project = cwd.replace("/", "-");
    const save = async (transcript: Transcript, sessionId: string, below = ""): Promise<void> => {
      const lines = transcript.lines.map((line) => `${JSON.stringify({ ...line, cwd, sessionId })}\n`);
      const path = `${home}/.claude/projects/${project}/${sessionId}${below}.jsonl`;
      history.bytes += await Bun.write(path, lines.join(""));
    };
    const session = crypto.randomUUID();
    const id = `claude/${project}/${session}`;
    const timeMs = startMs + number * sessionGapMs;
    const main = new Transcript(history.tokens, timeMs);
    for (let turn = 0; turn < turns; turn += 1) {
      main.ask(turn === 0 ? `${soughtWords} ${prose(300)}` : prose(300));
      main.call("Read", { file_path: `${cwd}/${soughtFile}` }, `${prose(2000)} ${soughtWords}`);
      for (let read = 1; read < readsPerTurn; read += 1)
        main.call("Read", { file_path: `${cwd}/src/${read}.ts` }, prose(800 * read));
      main.answer(prose(1200));
    }

    const agentId = `a${number}`;
    const subagent = new Transcript(history.tokens, timeMs + main.lines.length * lineGapMs, agentId);
    subagent.ask("Check the fares.");
    const editor = [main, subagent][number % 20];
    editor?.call("Edit", { file_path: `${cwd}/${soughtFile}`, old_string: "8", new_string: "9" }, "Updated.");
    if (editor !== undefined) history.editors.add(id);
    subagent.answer("They are right.");
    main.call("Agent", { prompt: "Check the fares." }, "They are right.", { agentId });
    main.answer(prose(200));
    history.talkBytes.set(id, main.talkBytes);
    await save(subagent, session, `/subagents/agent-${agentId}`);
    await save(main, session);

    if (number % 10 !== 9) continue;
    main.ask(prose(300));
    main.answer(prose(1200));
    await save(main, crypto.randomUUID());
  }
  return history;
}

class Transcript {
  readonly lines: { readonly uuid: string }[] = [];
  talkBytes = 0;
  readonly #tokens: History["tokens"];
  readonly #agentId: string | undefined;
  #timeMs: number;

  constructor(tokens: History["tokens"], timeMs: number, agentId?: string) {
    this.#tokens = tokens;
    this.#timeMs = timeMs;
    this.#agentId = agentId;
  }

  ask(text: string): void {
    this.talkBytes += text.length;
    this.#add({ type: "user", message: { role: "user", content: text } });
  }

  answer(text: string): void {
    this.talkBytes += text.length;
    this.#respond({ type: "text", text });
  }

  call(name: string, input: object, output: string, toolUseResult: object = { content: output }): void {
    const id = `toolu_${crypto.randomUUID()}`;
    this.#respond({ type: "tool_use", id, name, input });
    const content = [{ type: "tool_result", tool_use_id: id, content: output }];
    this.#add({ type: "user", message: { role: "user", content }, toolUseResult });
  }

  #respond(block: object): void {
    this.#timeMs += 3 * lineGapMs;
    const id = crypto.randomUUID();
    const usage = {
      input_tokens: 5,
      cache_creation_input_tokens: 900,
      cache_read_input_tokens: 300 * this.lines.length,
      output_tokens: 120,
    };
    const message = { id: `msg_${id}`, role: "assistant", model: "claude-sonnet-4-5", usage };
    for (const each of [{ type: "thinking", thinking: "One step after another." }, block])
      this.#add({ type: "assistant", requestId: `req_${id}`, message: { ...message, content: [each] } });
    const day = new Date(this.#timeMs).toISOString().slice(0, 10);
    this.#tokens.set(
      day,
      Object.values(usage).reduce((sum, count) => sum + count, this.#tokens.get(day) ?? 0),
    );
  }

  #add(fields: object): void {
    const line = {
      parentUuid: this.lines.at(-1)?.uuid ?? null,
      isSidechain: this.#agentId !== undefined,
      agentId: this.#agentId,
      ...fields,
      uuid: crypto.randomUUID(),
      timestamp: new Date(this.#timeMs).toISOString(),
    };
    this.lines.push(line);
  }
}
