/**
 * Runs a program whose models are a stand-in, and whose traces go to a ledger.
 *
 * @module
 */

import { temporaryDirectory } from "../../test/store/temporary-directory.ts";
import { pythonFolder } from "../steps/python-project.ts";

export type Variables = Readonly<Record<string, string>>;

export interface TracedRun {
  readonly ledgerUrl: string;
  readonly standIn: (request: Request) => Promise<Response>;
  readonly env?: Variables;
  /** Starts a gateway between OpenAI's SDK and the stand-in. */
  readonly startGateway?: (place: Place) => Promise<Gateway>;
}

export interface Place {
  readonly cwd: string;
  readonly env: Variables;
}

export interface Gateway extends AsyncDisposable {
  /** The base of its API. */
  readonly url: string;
}

/** The program inherits no variable and has an empty home, so it finds no key of a real service. */
export async function runTraced(
  command: readonly string[],
  { ledgerUrl, standIn, env, startGateway }: TracedRun,
): Promise<void> {
  using model = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: standIn });
  using home = temporaryDirectory();
  const { origin } = model.url;
  const settings = {
    HOME: home.path,
    PYTHONPATH: `${pythonFolder}/src:${import.meta.dir}/refunds`,
    NODE_PATH: `${import.meta.dir}/refunds/node_modules`,
    RUN_LOG_URL: `${origin}/log`,
    CONVERGE_LEDGER_URL: ledgerUrl,
    OTEL_SERVICE_NAME: "shop",
    OTEL_EXPORTER_OTLP_ENDPOINT: ledgerUrl,
    OTEL_EXPORTER_OTLP_PROTOCOL: "http/protobuf",
    OTEL_METRICS_EXPORTER: "none",
    LANGFUSE_BASE_URL: ledgerUrl,
    LANGSMITH_ENDPOINT: ledgerUrl,
    OPENAI_BASE_URL: `${origin}/v1`,
    OPENAI_API_BASE: `${origin}/v1`,
    OPENAI_API_KEY: "dummy",
    ANTHROPIC_BASE_URL: origin,
    ANTHROPIC_API_KEY: "dummy",
    GOOGLE_GEMINI_BASE_URL: origin,
    GOOGLE_API_KEY: "dummy",
    AWS_ENDPOINT_URL: origin,
    AWS_ACCESS_KEY_ID: "dummy",
    AWS_SECRET_ACCESS_KEY: "dummy",
    AWS_EC2_METADATA_DISABLED: "true",
    OLLAMA_HOST: origin,
    ...env,
  };
  await using gateway = await startGateway?.({ cwd: home.path, env: settings });
  const routed = { ...settings, ...(gateway && { OPENAI_BASE_URL: gateway.url }) };
  const run = Bun.spawn([...command], { cwd: home.path, env: routed, stdout: "ignore", timeout: 400_000 });
  if ((await run.exited) !== 0) throw new Error(`${command.join(" ")} has failed`);
}
