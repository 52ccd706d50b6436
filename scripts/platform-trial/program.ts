/**
 * The processes of the executable on trial.
 *
 * @module
 */

export interface ProgramOptions {
  readonly executable: string;
  /** The command that runs the executable; empty if this machine runs it directly. */
  readonly emulator: readonly string[];
  /** The working directory of all processes. Relative paths mean the same there under every emulator. */
  readonly folder: string;
}

export interface Server {
  readonly process: RunningProcess;
  readonly httpUrl: string;
  readonly grpcUrl: string;
}

export class Program {
  readonly folder: string;
  readonly isForWindows: boolean;
  readonly #command: readonly string[];
  readonly #started: RunningProcess[] = [];
  #newestServer: RunningProcess | undefined;

  constructor({ executable, emulator, folder }: ProgramOptions) {
    this.folder = folder;
    this.isForWindows = executable.toLowerCase().endsWith(".exe");
    this.#command = [...emulator, executable];
  }

  start(args: readonly string[], input = ""): RunningProcess {
    const started = new RunningProcess([...this.#command, ...args], { folder: this.folder, input });
    this.#started.push(started);
    return started;
  }

  /** Returns the standard output of a command. Throws unless it succeeds. */
  async run(args: readonly string[], input = ""): Promise<string> {
    const command = this.start(args, input);
    if ((await command.exited) !== 0) throw await command.failure();
    return command.stdout;
  }

  /** Returns all output of a command that must be refused. Throws unless its exit code is 1. */
  async refusal(args: readonly string[]): Promise<string> {
    const command = this.start(args);
    if ((await command.exited) !== 1) throw await command.failure();
    return command.stdout + command.stderr;
  }

  /** Resolves when the server is ready. */
  async serve(data: string): Promise<Server> {
    const process = this.start(serveArguments(data));
    this.#newestServer = process;
    await process.printed("ready in");
    const urlOf = (label: string): string => {
      const url = new RegExp(`─ ${label}.* (http://\\S+)`).exec(process.stdout)?.[1];
      if (url === undefined) throw new Error(`the server names no address for ${label}`);
      return url;
    };
    return { process, httpUrl: urlOf("HTTP"), grpcUrl: urlOf("gRPC") };
  }

  serverOutput(): string {
    const server = this.#newestServer;
    return server === undefined ? "" : `output of the newest server:\n${server.stdout}${server.stderr}`;
  }

  async killAll(): Promise<void> {
    await Promise.all(this.#started.map((started) => started.stop("SIGKILL")));
  }
}

export function serveArguments(data: string): string[] {
  return ["serve", "--data", data, "--http", "127.0.0.1:0", "--grpc", "127.0.0.1:0"];
}

export class RunningProcess {
  stdout = "";
  stderr = "";
  /** Resolves with the exit code once all output is read. */
  readonly exited: Promise<number>;
  readonly #command: readonly string[];
  readonly #child: Bun.Subprocess;
  #hasExited = false;

  constructor(command: readonly string[], { folder, input }: { folder: string; input: string }) {
    const child = Bun.spawn([...command], {
      cwd: folder,
      env: childEnvironment(),
      stdio: ["pipe", "pipe", "pipe"],
    });
    this.#command = command;
    this.#child = child;
    const write = async (): Promise<void> => {
      if (input !== "") await child.stdin.write(input);
      await child.stdin.end();
    };
    // A process that ends without reading is judged by its exit code.
    write().catch(() => {});
    const read = Promise.all([this.#collect("stdout", child.stdout), this.#collect("stderr", child.stderr)]);
    this.exited = read.then(() => child.exited).finally(() => (this.#hasExited = true));
  }

  /** Resolves when standard output contains the text. Rejects if the process ends without it. */
  async printed(text: string): Promise<void> {
    while (!this.stdout.includes(text)) {
      if (this.#hasExited) throw await this.failure();
      await Bun.sleep(10);
    }
  }

  /** Returns the exit code. On Windows, SIGKILL is TerminateProcess. */
  async stop(signal: "SIGKILL" | "SIGTERM"): Promise<number> {
    if (!this.#hasExited) this.#child.kill(signal);
    return await this.#child.exited;
  }

  async failure(): Promise<Error> {
    const exitCode = await this.exited;
    const end = this.#child.signalCode ?? `exit code ${exitCode}`;
    return new Error(`${this.#command.join(" ")} ended with ${end}\n${this.stdout}${this.stderr}`.trim());
  }

  async #collect(name: "stdout" | "stderr", stream: ReadableStream<Uint8Array>): Promise<void> {
    const decoder = new TextDecoder();
    for await (const chunk of stream) this[name] += decoder.decode(chunk, { stream: true });
  }
}

/** Leaves out the user's settings, and BUN_BE_BUN, with which an executable can stand in for Bun and run this trial. */
function childEnvironment(): Record<string, string | undefined> {
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(CONVERGE_LEDGER_|BUN_BE_BUN$)/.test(name),
  );
  // Under an emulator, a call can take longer than the default of 30 s.
  return { ...Object.fromEntries(inherited), CONVERGE_LEDGER_TIMEOUT_MS: "300000" };
}
