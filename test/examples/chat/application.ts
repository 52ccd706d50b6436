import { cp, rename } from "node:fs/promises";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { until } from "../../console/browser.ts";
import { lines } from "../../support/lines.ts";
import { linkPackages } from "../../support/linked-packages.ts";
import { compilerSettings } from "../../support/server-process.ts";

export const lacksNode = Bun.which("node") === null;

/** The example in a process of its own. */
export interface Application extends AsyncDisposable {
  readonly url: string;
  /** Lets one count continue after "1 2". */
  release(): Promise<void>;
  /** How often the model was called, or aborted while it was held. */
  count(event: "called" | "aborted"): number;
  kill(): Promise<void>;
}

/** Copies the example into a user's project, with a model that the test can hold. */
export async function copyExample(folder: string): Promise<void> {
  await linkPackages(folder);
  const filter = (path: string): boolean => !path.endsWith("node_modules");
  await cp(`${projectRoot}/examples/chat`, folder, { recursive: true, filter });
  await rename(`${folder}/scripted-model.mjs`, `${folder}/original-model.mjs`);
  await cp(`${import.meta.dir}/held-model.mjs`, `${folder}/scripted-model.mjs`);
}

export async function startApplication(folder: string, env: Record<string, string>): Promise<Application> {
  const child = Bun.spawn(["node", "start.mjs"], {
    cwd: folder,
    env: { PATH: process.env["PATH"], PORT: "0", ...compilerSettings, ...env },
    stdin: "pipe",
    stderr: Bun.file(`${folder}/stderr.log`),
  });
  const printed: string[] = [];
  void (async () => {
    for await (const line of lines(child.stdout)) printed.push(line);
  })();
  const end = async (signal: "SIGKILL" | "SIGTERM"): Promise<void> => {
    child.kill(signal);
    await child.exited;
  };
  const url = await until(
    "the example has started",
    () => /^The chat: (\S+)/m.exec(printed.join("\n"))?.[1] ?? (child.exitCode !== null && ""),
  );
  if (url === "") throw new Error(await Bun.file(`${folder}/stderr.log`).text());
  return {
    url,
    async release() {
      await child.stdin.write("\n");
      await child.stdin.flush();
    },
    count: (event) => printed.filter((line) => line === `model: ${event}`).length,
    kill: () => end("SIGKILL"),
    [Symbol.asyncDispose]: () => end("SIGTERM"),
  };
}
