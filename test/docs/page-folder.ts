import { mkdir, symlink } from "node:fs/promises";
import { goCache } from "../../scripts/steps/go-programs.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { freePort } from "../support/free-port.ts";
import { linkPackages } from "../support/linked-packages.ts";
import { compilerSettings } from "../support/server-process.ts";
import { until, within } from "../support/until.ts";
import type { CodeBlock } from "./code-blocks.ts";
import { commandOf, needsStoppedServer, scriptOf, startsServer } from "./block-script.ts";

const blockTimeoutMs = 240_000;

/** Where a reader tries the examples of one page: a folder with the package installed, and a server. */
export interface PageFolder extends AsyncDisposable {
  /** Runs a block as a reader would; programs without an end go on in the background. Throws what was printed if it fails. */
  run(block: CodeBlock): Promise<void>;
}

export async function openPageFolder(firstBlock: CodeBlock): Promise<PageFolder> {
  const directory = temporaryDirectory();
  const { path } = directory;
  const executable = await builtExecutable();
  await mkdir(`${path}/bin`);
  await symlink(executable, `${path}/bin/converge-ledger`);
  await linkPackages(path);

  const ports = { 8080: await freePort(), 50051: await freePort(), 7946: await freePort() };
  const env = {
    PATH: `${path}/bin:${process.env["PATH"] ?? ""}`,
    HOME: path,
    ...goCache,
    ...compilerSettings,
    CONVERGE_LEDGER_HTTP: `127.0.0.1:${ports[8080]}`,
    CONVERGE_LEDGER_GRPC: `127.0.0.1:${ports[50051]}`,
    CONVERGE_LEDGER_URL: `http://127.0.0.1:${ports[8080]}`,
  };
  /** Process groups with programs that go on in the background. */
  let groups: number[] = [];
  let imports = "";

  const stop = async (): Promise<void> => {
    for (const group of groups) end(group);
    const isGone = () =>
      fetch(env.CONVERGE_LEDGER_URL).then(
        () => false,
        () => true,
      );
    await until("the server of a page has ended", isGone);
    groups = [];
  };

  const run = async (block: CodeBlock): Promise<void> => {
    // A reader has one server at an address, too.
    if (startsServer(block) || needsStoppedServer(block)) await stop();
    const command = await commandOf(block, imports, async (name, text) => {
      await Bun.write(`${path}/${name}`, atPorts(text, ports));
    });
    imports ||= command.imports;
    const script = scriptOf(atPorts(`${block.first}${command.shell}`, ports), block.line);
    const child = Bun.spawn(["bash", "-c", script], {
      cwd: path,
      env,
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    groups.push(child.pid);
    try {
      const outputs = Promise.all([child.stdout.text(), child.stderr.text(), child.exited]);
      const [out, err, exitCode] = await within("the block ends", outputs, blockTimeoutMs);
      if (exitCode !== 0) throw new Error(`exit code ${exitCode}\n${out}${err}`);
    } catch (error) {
      end(child.pid);
      throw error;
    }
  };

  if (!startsServer(firstBlock))
    await run({ line: 0, language: "sh", text: "converge-ledger serve\n", notRun: undefined, first: "" });
  return {
    run,
    [Symbol.asyncDispose]: async () => {
      await stop();
      directory[Symbol.dispose]();
    },
  };
}

/** Ends a process group, if it still has a process. */
function end(group: number): void {
  try {
    process.kill(-group, "SIGKILL");
  } catch {}
}

/** Puts the ports and the folder of a test in the place of the usual ones. */
function atPorts(text: string, ports: Readonly<Record<string, number>>): string {
  return text
    .replaceAll("/var/lib/converge-ledger", "ledger-data")
    .replaceAll(/(?<=--join 127\.0\.0\.\d)(?![\d:])/g, ":7946")
    .replaceAll(
      /\b(localhost|127\.0\.0\.\d):(8080|50051|7946)\b/g,
      (_, host: string, port: string) => `${host}:${ports[port]}`,
    );
}
