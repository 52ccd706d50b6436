import { temporaryDirectory } from "../store/temporary-directory.ts";
import { type ExecutableChild, spawnExecutable } from "./server-process.ts";

/** `converge-ledger demo` in a process of its own. */
export interface DemoProcess extends AsyncDisposable {
  readonly child: ExecutableChild;
  /** Address of the HTTP listener, without a slash at its end. */
  readonly url: string;
  /** The process's folder for temporary files. */
  readonly temporary: string;
}

export interface DemoProcessOptions {
  /** `--no-live` unless given. */
  readonly flags?: readonly string[];
  readonly env?: Record<string, string>;
  readonly cwd?: string;
}

/** Resolves when the month is filled, which takes seconds of CPU: start one for a whole file. Throws with its stderr if it ends before. */
export async function startDemoProcess(options: DemoProcessOptions = {}): Promise<DemoProcess> {
  const { flags = ["--no-live"], env, ...place } = options;
  const directory = temporaryDirectory();
  const child = await spawnExecutable(["demo", ...flags], {
    ...place,
    // The optimizing compiler costs more CPU than it saves in so short a run.
    env: { ...env, TMPDIR: directory.path, BUN_JSC_useDFGJIT: "0" },
  });
  const dispose = async (): Promise<void> => {
    child.process.kill("SIGKILL");
    await child.process.exited;
    directory[Symbol.dispose]();
  };
  await Promise.race([child.ready, child.drained]);
  const url = /(http:\S+)\/console\//.exec(child.stdout())?.[1];
  if (url === undefined) {
    await dispose();
    throw new Error(`The demo ended before it was ready:\n${child.stderr()}`);
  }
  return { child, url, temporary: directory.path, [Symbol.asyncDispose]: dispose };
}
