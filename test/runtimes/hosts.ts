/** Serves application.mjs in each runtime. */

import { bun } from "../../scripts/steps/project.ts";
import { capture } from "../../scripts/steps/run.ts";
import { runtimeProgram } from "../../scripts/steps/runtime-peers.ts";
import { lines } from "../support/lines.ts";
import { within } from "../support/until.ts";
import type { World } from "./world.ts";

export interface Host extends AsyncDisposable {
  readonly url: string;
  /** The lines that the runtime has written to stderr. */
  readonly complaints: readonly string[];
}

type Project = Pick<World, "folder" | "ledgerUrl">;

export const installed = {
  node: Bun.which("node"),
  deno: runtimeProgram("deno"),
  workerd: runtimeProgram("workerd"),
  next: Bun.which("node") && runtimeProgram("next"),
};

const quiet = { NEXT_TELEMETRY_DISABLED: "1", DENO_NO_UPDATE_CHECK: "1", NO_COLOR: "1" };
const imports = 'import { createApplication } from "./application.mjs";';

export async function startNode(project: Project): Promise<Host> {
  const { folder } = project;
  const program = `${imports}
import { createServer } from "node:http";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
const handle = createApplication();
const server = createServer(async (incoming, outgoing) => {
  const { url, method, headers } = incoming;
  const body = method === "POST" ? Readable.toWeb(incoming) : null;
  const response = await handle(new Request("http://" + headers.host + url, { method, headers, body, duplex: "half" }));
  outgoing.writeHead(response.status, [...response.headers].flat()).flushHeaders();
  // It fails when the page disconnects.
  await pipeline(response.body === null ? [] : Readable.fromWeb(response.body), outgoing).catch(() => {});
});
server.listen(0, "127.0.0.1", () => console.log("127.0.0.1:" + server.address().port));`;
  await Bun.write(`${folder}/node.mjs`, program);
  return await start(["node", "node.mjs"], project);
}

export interface DenoOptions {
  /** The source of the main module: the application unless given. */
  readonly source?: string;
  /** Besides that for loopback. */
  readonly permissions: readonly string[];
}

export async function startDeno(project: Project, options: DenoOptions): Promise<Host> {
  const { source = `${imports} export default { fetch: createApplication() };`, permissions } = options;
  await Bun.write(`${project.folder}/deno.mjs`, source);
  const flags = ["--allow-net=127.0.0.1", "--no-prompt", "--no-remote", "--node-modules-dir=manual"];
  const command = [installed.deno ?? "deno", "serve", "--host=127.0.0.1", "--port=0", ...flags];
  return await start([...command, ...permissions, "deno.mjs"], project);
}

export interface WorkerOptions {
  /** The source of the main module: the application unless given. */
  readonly source?: string;
  readonly compatibilityDate: string;
}

const worker = `${imports}
import { waitUntil } from "cloudflare:workers";
export default { fetch: createApplication(waitUntil) };`;

/** Bundles with the conditions of Wrangler. The worker can reach only loopback. */
export async function startWorkerd(project: Project, options: WorkerOptions): Promise<Host> {
  const { folder } = project;
  const { source = worker, compatibilityDate } = options;
  await Bun.write(`${folder}/worker.mjs`, source);
  const conditions = ["--conditions=workerd", "--conditions=worker", "--external=cloudflare:workers"];
  await mustSucceed([bun, "build", ...conditions, "--outfile=bundle.mjs", "worker.mjs"], folder);
  const config = `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [
    (name = "internet", network = (allow = ["local"])),
    (name = "main", worker = (
      modules = [(name = "worker", esModule = embed "bundle.mjs")],
      compatibilityDate = "${compatibilityDate}",
      bindings = [(name = "LEDGER_URL", fromEnvironment = "LEDGER_URL")],
    )),
  ],
  sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "main")],
);`;
  await Bun.write(`${folder}/config.capnp`, config);
  const command = [installed.workerd ?? "workerd", "serve", "--verbose", "--control-fd=1", "config.capnp"];
  return await start(command, project);
}

export interface NextOptions {
  readonly bundler: "turbopack" | "webpack";
  readonly runtimes: readonly ("nodejs" | "edge")[];
}

const chatModule = "../../../../chat.js";
const nextRoute = `import { after } from "next/server";
import { createChatStore } from "converge-ledger/ai-sdk";
import { generate, userIdOf } from "${chatModule}";

async function route(request) {
  const { LEDGER_URL: url, LEDGER_TOKEN: token } = process.env;
  const chats = createChatStore({ url, token, userId: await userIdOf(request), waitUntil: after });
  return chats.handle(request, generate);
}
export { route as GET, route as POST, route as DELETE };
`;

/** Builds a project with a route of the chat store, and with the application below `/RUNTIME` for each runtime. */
export async function startNext(project: Project, { bundler, runtimes }: NextOptions): Promise<Host> {
  const { folder } = project;
  for (const runtime of runtimes) {
    const route = `import { after } from "next/server";
import { createApplication } from "../../../application.mjs";
export const runtime = "${runtime}";
// streamText needs it, and the edge runtime lacks it.
AbortSignal.any ??= (signals) => {
  const any = new AbortController();
  for (const signal of signals) signal.addEventListener("abort", () => any.abort(signal.reason));
  return any.signal;
};
const handle = createApplication(after);
export { handle as GET, handle as POST, handle as DELETE };`;
    await Bun.write(`${folder}/app/${runtime}/[...path]/route.js`, route);
  }
  await Bun.write(`${folder}/app/api/chat/[[...path]]/route.js`, nextRoute);
  // The packages are links that lead out of the project.
  const config = { turbopack: { root: "/" }, outputFileTracingRoot: "/", experimental: { cpus: 1 } };
  await Bun.write(`${folder}/next.config.mjs`, `export default ${JSON.stringify(config)};`);
  const next = ["node", installed.next ?? "next"];
  const report = await mustSucceed([...next, "build", `--${bundler}`], folder);
  if (report.includes("node_modules/converge-ledger")) throw new Error(`the build warns:\n${report}`);
  return await start([...next, "start", "--hostname", "127.0.0.1", "--port", "0"], project);
}

/** Deno writes these to stderr: its address, and once that it aborts the signals of answered requests. */
const notices = /Listening on|--unstable-no-legacy-abort/;

async function mustSucceed(command: readonly string[], cwd: string): Promise<string> {
  const { exitCode, report } = await capture(command, { cwd, env: quiet });
  if (exitCode !== 0) throw new Error(report);
  return report;
}

/** Starts a program that prints its port. */
async function start(command: string[], { folder, ledgerUrl }: Project): Promise<Host> {
  const env = { ...process.env, ...quiet, PWD: folder, DENO_DIR: `${folder}/deno`, LEDGER_URL: ledgerUrl };
  const child = Bun.spawn(command, { cwd: folder, env, stderr: "pipe" });
  const complaints: string[] = [];
  const listening = Promise.withResolvers<string>();
  const findPort = (line: string): void => {
    const port = /(?:127\.0\.0\.1:|"port":)(\d+)/.exec(line)?.[1];
    if (port !== undefined) listening.resolve(port);
  };
  const outputEnded = Promise.all([
    eachLine(child.stdout, findPort),
    eachLine(child.stderr, (line) => (notices.test(line) ? findPort(line) : complaints.push(line))),
  ]);
  const stop = async (): Promise<void> => {
    child.kill("SIGKILL");
    await child.exited;
  };
  const port = await within(`${command[0]} listens`, Promise.race([listening.promise, outputEnded])).catch(
    stop,
  );
  if (typeof port !== "string") throw new Error(`${command[0]} did not start:\n${complaints.join("\n")}`);
  return { url: `http://127.0.0.1:${port}`, complaints, [Symbol.asyncDispose]: stop };
}

async function eachLine(stream: ReadableStream<Uint8Array>, take: (line: string) => void): Promise<void> {
  for await (const line of lines(stream)) take(line);
}
