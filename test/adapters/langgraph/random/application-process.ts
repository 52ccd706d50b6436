import { bun } from "../../../../scripts/steps/project.ts";
import { pythonPathWith } from "../../../../scripts/steps/pytest.ts";
import { pythonEnvironment } from "../../../../scripts/steps/python-environment.ts";
import { lines } from "../../../support/lines.ts";
import { compilerSettings } from "../../../support/server-process.ts";
import type { Language } from "../../released/scenario.ts";
import type { Answer, Request } from "./protocol.ts";

interface Running {
  readonly child: Bun.Subprocess<"pipe", "pipe", "inherit">;
  readonly answers: AsyncGenerator<string>;
}

/** Runs application.ts or application.py with the saver of a checkout. After a kill, the next use starts it again. */
export class ApplicationProcess implements AsyncDisposable {
  #running: Running | undefined;

  constructor(
    readonly language: Language,
    readonly checkout: string,
  ) {}

  async pid(): Promise<number> {
    return (await this.#started()).child.pid;
  }

  async ask(request: Request): Promise<Answer> {
    const { child, answers } = await this.#started();
    await child.stdin.write(`${JSON.stringify(request)}\n`);
    await child.stdin.flush();
    const line = await answers.next();
    if (line.done !== true) return JSON.parse(line.value) as Answer;
    this.#running = undefined;
    await child.exited;
    return { error: `The application ended with ${child.signalCode ?? child.exitCode}` };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#running?.child.kill("SIGKILL");
    await this.#running?.child.exited;
  }

  async #started(): Promise<Running> {
    if (this.#running !== undefined) return this.#running;
    const command =
      this.language === "python"
        ? [await pythonEnvironment("full"), `${import.meta.dir}/application.py`]
        : [bun, `${import.meta.dir}/application.ts`, this.checkout];
    // LangGraph keeps edges in a set, whose order becomes that of the writes.
    const env = {
      ...compilerSettings,
      PYTHONHASHSEED: "0",
      PYTHONPATH: pythonPathWith(`${this.checkout}/python/src`),
    };
    const child = Bun.spawn(command, { stdio: ["pipe", "pipe", "inherit"], env });
    this.#running = { child, answers: lines(child.stdout) };
    return this.#running;
  }
}
