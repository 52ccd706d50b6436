/**
 * Arize Phoenix on SQLite. Its gRPC port listens on all addresses, so it runs in a network namespace that has only loopback.
 *
 * @module
 */

import { mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { until } from "../../../test/support/until.ts";
import { runChild, startChild } from "../run/child.ts";

export interface Phoenix extends AsyncDisposable {
  readonly pid: number;
  /** Sends a file of OTLP JSON requests, one a line. Phoenix stores their spans later. */
  send(file: string): Promise<void>;
  /** Returns a field of the default project, given in GraphQL. */
  project<Answer>(field: string): Promise<Answer>;
}

export const phoenixPrograms = ["phoenix", "unshare", "nsenter", "ip", "curl"];

const url = "http://127.0.0.1:6006";
const defaultProject = btoa("Project:1");
const startMsMax = 900_000;

export async function startPhoenix(data: string): Promise<Phoenix> {
  await mkdir(data, { recursive: true });
  const settings = [
    `PHOENIX_WORKING_DIR=${data}`,
    "PHOENIX_HOST=127.0.0.1",
    "PHOENIX_TELEMETRY_ENABLED=false",
    "PHOENIX_ALLOW_EXTERNAL_RESOURCES=false",
  ];
  const script = "ip link set lo up && echo isolated && exec phoenix serve";
  await using stack = new AsyncDisposableStack();
  const server = stack.use(startChild(["unshare", "--net", "env", ...settings, "sh", "-c", script]));
  await server.line(/isolated/);
  const runBeside = (...command: string[]): Promise<string> =>
    runChild(["nsenter", "--target", `${server.pid}`, "--net", ...command]);
  const curl = (...args: string[]): Promise<string> => runBeside("curl", "-sS", "--noproxy", "*", ...args);
  await until("Phoenix answers", () => curl("--fail", `${url}/healthz`).catch(() => false), startMsMax, 1000);
  stack.move();
  return {
    pid: server.pid,
    async send(file) {
      const python = join(dirname(Bun.which("phoenix") ?? ""), "python");
      await runBeside(python, join(import.meta.dir, "../python/send_spans.py"), file, `${url}/v1/traces`);
    },
    async project<Answer>(field: string) {
      const query = `{ node(id: "${defaultProject}") { ... on Project { answer: ${field} } } }`;
      const text = await curl("--json", JSON.stringify({ query }), `${url}/graphql`);
      const response = JSON.parse(text) as { data: { node: { answer: Answer } }; errors?: unknown };
      if (response.errors !== undefined) throw new Error(`Phoenix refuses ${field}: ${text}`);
      return response.data.node.answer;
    },
    [Symbol.asyncDispose]: () => server.stop(),
  };
}
