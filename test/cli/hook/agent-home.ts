import { appendFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { type Ended, type ExecutableChild, spawnExecutable } from "../../support/server-process.ts";
import { within } from "../../support/until.ts";

/** A transcript of Claude Code. */
export class Chat {
  readonly session = crypto.randomUUID();
  readonly path: string;
  readonly context: string;
  readonly cwd: string;

  constructor(home: string, project: string) {
    this.cwd = `${home}/${project}`;
    const name = this.cwd.replaceAll(/[^a-zA-Z\d]/g, "-");
    this.path = `${home}/.claude/projects/${name}/${this.session}.jsonl`;
    this.context = `claude/${name}/${this.session}`;
    mkdirSync(dirname(this.path), { recursive: true });
  }

  /** Returns a line for each text, as a prompt at this moment. */
  lines(...texts: string[]): string[] {
    const { session: sessionId, cwd } = this;
    return texts.map((content) => {
      const turn = { type: "user", sessionId, uuid: crypto.randomUUID(), parentUuid: null, cwd };
      return `${JSON.stringify({ ...turn, timestamp: new Date(), message: { role: "user", content } })}\n`;
    });
  }

  say(...texts: string[]): this {
    appendFileSync(this.path, this.lines(...texts).join(""));
    return this;
  }

  rewrite(lines: readonly string[]): void {
    writeFileSync(this.path, lines.join(""));
  }

  event(name = "Stop"): string {
    return JSON.stringify({ hook_event_name: name, transcript_path: this.path, cwd: this.cwd });
  }
}

/** A user's home, in which the executable runs. Without `url` it uses the local memory. */
export class AgentHome implements Disposable {
  readonly #directory = temporaryDirectory();
  readonly path = this.#directory.path;
  readonly env: Record<string, string>;

  constructor(url?: string) {
    this.env = { HOME: this.path, ...(url && { CONVERGE_LEDGER_URL: url }) };
  }

  chat(project = "shop"): Chat {
    return new Chat(this.path, project);
  }

  /** Without `input`, standard input stays open. */
  async start(args: readonly string[], input?: string): Promise<ExecutableChild> {
    const child = await spawnExecutable(args, { env: this.env, cwd: this.path });
    if (input === undefined) return child;
    await child.process.stdin.write(input);
    await child.process.stdin.end();
    return child;
  }

  async run(args: readonly string[], input?: string): Promise<Ended> {
    const child = await this.start(args, input);
    await using started = child.process;
    const [code] = await within(`${args.join(" ")} ends`, Promise.all([started.exited, child.drained]));
    return { code, stdout: child.stdout(), stderr: child.stderr() };
  }

  hook(chat: Chat, ...flags: string[]): Promise<Ended> {
    return this.run(["hook", ...flags], chat.event());
  }

  loseNotes(): void {
    rmSync(`${this.path}/.converge-ledger/hook`, { recursive: true });
  }

  [Symbol.dispose](): void {
    this.#directory[Symbol.dispose]();
  }
}

export const quiet: Ended = { code: 0, stdout: "", stderr: "" };
