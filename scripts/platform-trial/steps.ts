/**
 * The steps of the platform trial, in order.
 *
 * @module
 */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Appended, appendOverGrpc, appendOverHttp, fetchText } from "./calls.ts";
import { type Program, serveArguments, type Server } from "./program.ts";

export interface Step {
  readonly name: string;
  /** Returns what was seen, for the step's line. Throws if the executable misbehaves. */
  readonly run: () => Promise<string>;
  readonly skipReason?: string;
}

const note = "Zoë deploys on Tuesdays, 火曜日";
/** Line ends and Ctrl-Z, which a stream in text mode would change on Windows. */
const pipedNote = "first line\r\nsecond line\n\u001A end";
const secret = "the password is marmalade4711";
const writers = 8;
const appendsBeforeKill = 200;

export function trialSteps(program: Program): Step[] {
  const trial = new Trial(program);
  return [
    { name: "start", run: () => trial.start() },
    { name: "append", run: () => trial.append() },
    { name: "lock", run: () => trial.refuseSecondServer() },
    { name: "kill -9", run: () => trial.killDuringAppends() },
    { name: "restart and read", run: () => trial.restartAndRead() },
    { name: "search", run: () => trial.search() },
    { name: "gRPC", run: () => trial.callGrpc() },
    { name: "watch", run: () => trial.watch() },
    { name: "console", run: () => trial.loadConsole() },
    { name: "prove", run: () => trial.prove() },
    { name: "erase", run: () => trial.erase() },
    { name: "backup", run: () => trial.backUp() },
    {
      name: "orderly stop",
      run: () => trial.stopInOrder(),
      ...(program.isForWindows ? { skipReason: "Windows has no SIGTERM" } : {}),
    },
    { name: "verify offline", run: () => trial.verifyOffline() },
    { name: "restore", run: () => trial.restore() },
  ];
}

class Trial {
  readonly #program: Program;
  readonly #acknowledged: Appended[] = [];
  #running: Server | undefined;

  constructor(program: Program) {
    this.#program = program;
  }

  async start(): Promise<string> {
    this.#running = await this.#program.serve("data");
    await fetchText(`${this.#server.httpUrl}/readyz`);
    return `${/^converge-ledger \S+/.exec(this.#server.process.stdout)?.[0]} is ready`;
  }

  async append(): Promise<string> {
    await this.#command(["append", "notes", "facts", note]);
    await this.#command(["append", "notes", "facts", "-"], pipedNote);
    await this.#requireEntries("notes", [
      { sequence: 1, payload: note },
      { sequence: 2, payload: pipedNote },
    ]);
    return "an argument and standard input are stored byte for byte";
  }

  async refuseSecondServer(): Promise<string> {
    requireText(await this.#program.refusal(serveArguments("data")), "another process has it open");
    return "a second server on the data directory is refused";
  }

  async killDuringAppends(): Promise<string> {
    const server = this.#server;
    let killed: Promise<void> | undefined;
    const gone = Promise.withResolvers<never>();
    const kill = async (): Promise<void> => {
      await server.process.stop("SIGKILL");
      // Wine leaves connections of a killed process open.
      gone.reject(new Error("the server was killed"));
    };
    const write = async (writer: number): Promise<void> => {
      try {
        for (let count = 0; ; count += 1) {
          const payload = JSON.stringify({ writer, count, text: "lorem ipsum ".repeat(count * 10) });
          this.#acknowledged.push(
            await Promise.race([appendOverHttp(server, "load", payload), gone.promise]),
          );
          if (this.#acknowledged.length >= appendsBeforeKill) killed ??= kill();
        }
      } catch (error) {
        if (killed === undefined) throw error;
      }
    };
    await Promise.all(Array.from({ length: writers }, (_, writer) => write(writer)));
    await killed;
    return `killed under ${writers} writers, after ${this.#acknowledged.length} acknowledged appends`;
  }

  async restartAndRead(): Promise<string> {
    this.#running = await this.#program.serve("data");
    await this.#requireEntries("load", this.#acknowledged);
    return `all ${this.#acknowledged.length} acknowledged entries are there`;
  }

  async search(): Promise<string> {
    requireText(await this.#command(["search", "--json", "who deploys on tuesday"]), note);
    return "a question finds its entry";
  }

  async callGrpc(): Promise<string> {
    const response = await appendOverGrpc(this.#server, "calls", "sent over gRPC");
    requireText(response.toString("latin1"), "sent over gRPC");
    return "Append answers with the entry";
  }

  async watch(): Promise<string> {
    const tail = this.#program.start(["tail", "calls", "--follow", "--url", this.#server.httpUrl]);
    await tail.printed("sent over gRPC");
    await appendOverHttp(this.#server, "calls", "sent while watching");
    await tail.printed("sent while watching");
    await tail.stop("SIGKILL");
    return "tail --follow prints a stored entry, then a new one";
  }

  async loadConsole(): Promise<string> {
    const page = await fetchText(`${this.#server.httpUrl}/console/`);
    const script = /\/console\/modules\/[\w-]+\.js/.exec(page)?.[0];
    if (script === undefined) throw new Error("the page names no script");
    await fetchText(`${this.#server.httpUrl}${script}`);
    return "the page and its script are served";
  }

  async prove(): Promise<string> {
    await this.#command(["prove", "notes@1", "--output", "note.tlog-proof"]);
    writeFileSync(this.#path("notes.vkey"), await this.#command(["key", "notes"]));
    return "evidence and its key are saved";
  }

  async erase(): Promise<string> {
    await appendOverHttp(this.#server, "private", secret);
    if (this.#filesWith(secret).length === 0) throw new Error("the entry is in no file before its erasure");
    await this.#command(["erase", "private@1", "--yes"]);
    const files = this.#filesWith(secret);
    if (files.length > 0) throw new Error(`the erased text is still in ${files.join(", ")}`);
    await this.#command(["compact"]);
    return "the text is in no file of the database, and compact succeeds";
  }

  async backUp(): Promise<string> {
    await this.#command(["backup", "backup"]);
    await appendOverHttp(this.#server, "later", "after the first backup");
    await this.#command(["backup", "backup"]);
    return "a full backup, then an incremental one";
  }

  async stopInOrder(): Promise<string> {
    const { process } = this.#server;
    if ((await process.stop("SIGTERM")) !== 0) throw await process.failure();
    return "SIGTERM ends the server with exit code 0";
  }

  async verifyOffline(): Promise<string> {
    await this.#server.process.stop("SIGKILL");
    const verify = ["verify", "note.tlog-proof", "--key", "notes.vkey"];
    await this.#program.run(verify);
    writeFileSync(this.#path("forged.txt"), `${note}!`);
    await this.#program.refusal([...verify, "--payload", "forged.txt"]);
    requireText(await this.#program.run(["verify", "--data", "data"]), "verified");
    return "the evidence and the data directory are valid, and a forged payload is refused";
  }

  async restore(): Promise<string> {
    await this.#program.run(["backup", "verify", "backup", "--offline"]);
    await this.#program.run(["restore", "backup", "--data", "restored"]);
    this.#running = await this.#program.serve("restored");
    await this.#requireEntries("load", this.#acknowledged);
    await this.#requireEntries("later", [{ sequence: 1, payload: "after the first backup" }]);
    return "the backup is valid, and a server on its restored copy has the entries";
  }

  get #server(): Server {
    if (this.#running === undefined) throw new Error("no server was started");
    return this.#running;
  }

  #command(args: readonly string[], input = ""): Promise<string> {
    return this.#program.run([...args, "--url", this.#server.httpUrl], input);
  }

  #path(...names: string[]): string {
    return join(this.#program.folder, ...names);
  }

  /** Reads only the files with entries: Windows does not let others read the locked parts of the rest. */
  #filesWith(text: string): string[] {
    return readdirSync(this.#path("data"))
      .filter((name) => name === "ledger.db" || name === "ledger.db-wal")
      .filter((name) => readFileSync(this.#path("data", name)).includes(text));
  }

  async #requireEntries(context: string, expected: readonly Appended[]): Promise<void> {
    const lines = (await this.#command(["get", context, "--json"])).split("\n").filter((line) => line !== "");
    const stored = new Map(
      lines
        .map((line) => JSON.parse(line) as { sequence: string; payload: string })
        .map(({ sequence, payload }) => [Number(sequence), Buffer.from(payload, "base64").toString()]),
    );
    for (const { sequence, payload } of expected) {
      const found = stored.get(sequence);
      if (found === undefined) throw new Error(`${context}@${sequence} was acknowledged, and is missing`);
      if (found !== payload)
        throw new Error(`${context}@${sequence} is ${JSON.stringify(found)}, not ${JSON.stringify(payload)}`);
    }
  }
}

function requireText(output: string, text: string): void {
  if (!output.includes(text)) throw new Error(`expected ${JSON.stringify(text)} in:\n${output}`);
}
