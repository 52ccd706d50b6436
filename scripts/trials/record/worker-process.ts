import type { ContextShare } from "../../../src/core/context-share.ts";
import type { WorkerEvent } from "../check/workers.ts";

export interface WorkerSettings {
  readonly urls: readonly string[];
  readonly prefix: string;
  readonly logFile: string;
  readonly share?: ContextShare;
  readonly untilCaughtUp?: boolean;
  /** The control: handlers are not awaited, so the saved position passes unfinished entries. */
  readonly runsAhead?: boolean;
}

/** The runs of one worker, which share a log. */
export class WorkerProcess implements AsyncDisposable {
  readonly #settings: WorkerSettings;
  #child: Bun.Subprocess<"ignore", "ignore", "pipe"> | undefined;

  constructor(settings: WorkerSettings) {
    this.#settings = settings;
  }

  start(changed: Partial<WorkerSettings> = {}): Bun.Subprocess<"ignore", "ignore", "pipe"> {
    const command = [
      process.execPath,
      `${import.meta.dir}/worker-main.ts`,
      JSON.stringify({ ...this.#settings, ...changed }),
    ];
    return (this.#child = Bun.spawn(command, { stdio: ["ignore", "ignore", "pipe"] }));
  }

  /** Ends it with SIGKILL. Throws if it had ended by itself. */
  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    child?.kill("SIGKILL");
    await child?.exited;
    if (typeof child?.exitCode === "number")
      throw new Error(`A worker has ended:\n${await child.stderr.text()}`);
  }

  /** Runs it until it has caught up, and returns the events of all runs. */
  async finish(): Promise<WorkerEvent[]> {
    await this.kill();
    const child = this.start({ untilCaughtUp: true });
    if ((await child.exited) !== 0) throw new Error(`A worker has failed:\n${await child.stderr.text()}`);
    this.#child = undefined;
    return Bun.JSONL.parse(await Bun.file(this.#settings.logFile).text()) as WorkerEvent[];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child?.kill("SIGKILL");
    await this.#child?.exited;
  }
}
