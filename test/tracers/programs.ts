/**
 * Runs the chat with the real SDKs of LangSmith, Langfuse and LiteLLM, set up as in docs/guide/opentelemetry.md.
 *
 * @module
 */

import { bun } from "../../scripts/steps/project.ts";
import { environmentWith } from "../../scripts/steps/python-environment.ts";
import { outputOf } from "../../scripts/steps/run.ts";
import { standInModel } from "../../scripts/trace-recorders/stand-in-model.ts";
import type { ModelLog } from "../conversations/trace-recording.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import type { ServerProcess } from "../support/server-process.ts";

/** An application, then its tracers and options. */
export const tracerSetups = [
  "langgraph+langsmith",
  "langgraph+langsmith+grpc+stream",
  "openai+langsmith",
  "langgraph+langfuse",
  "langgraph+langfuse+stream",
  "openai+langfuse",
  "openai+langfuse+js",
  "litellm",
];

/** Returns the log of the model, and what the program has printed. */
export async function runChat(
  setup: string,
  server: ServerProcess,
  token = "none",
): Promise<{ log: ModelLog; printed: string }> {
  const log: ModelLog = [];
  using model = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: standInModel(log, false) });
  using home = temporaryDirectory();
  const words = setup.split("+");
  const exporter = {
    OTEL_EXPORTER_OTLP_ENDPOINT: server.url,
    OTEL_EXPORTER_OTLP_HEADERS: `Authorization=Bearer ${token}`,
  };
  const settings: Record<string, object> = {
    langsmith: {
      ...exporter,
      LANGSMITH_TRACING: "true",
      LANGSMITH_TRACING_MODE: "otel",
      // Any other call to LangSmith would stay on this machine.
      LANGSMITH_ENDPOINT: server.url,
    },
    langfuse: {
      LANGFUSE_BASE_URL: server.url,
      LANGFUSE_PUBLIC_KEY: "ledger",
      LANGFUSE_SECRET_KEY: token,
      LANGFUSE_MEDIA_UPLOAD_ENABLED: "false",
    },
    litellm: {
      ...exporter,
      OTEL_EXPORTER_OTLP_PROTOCOL: "http/protobuf",
      LITELLM_OTEL_V2: "true",
      OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT: "span_only",
      LITELLM_LOCAL_MODEL_COST_MAP: "true",
    },
    grpc: {
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://${server.grpc}`,
      OTEL_EXPORTER_OTLP_HEADERS: `authorization=Bearer%20${token}`,
      OTEL_EXPORTER_OTLP_COMPRESSION: "gzip",
    },
  };
  const env = {
    PATH: process.env["PATH"],
    HOME: home.path,
    OPENAI_BASE_URL: `${model.url.origin}/v1`,
    OPENAI_API_KEY: "dummy",
    OTEL_SERVICE_NAME: "shop",
    ...Object.fromEntries(words.flatMap((word) => Object.entries(settings[word] ?? {}))),
  };
  const command = [...(await programFor(words)), ...words];
  const run = Bun.spawn(command, { cwd: home.path, env, stderr: "pipe", timeout: 240_000 });
  const printed = await run.stderr.text();
  if ((await run.exited) !== 0) throw new Error(`${setup} has failed: ${printed}`);
  return { log, printed };
}

/** Returns the outcomes of what a program asks Langfuse's SDK beside its spans. Media uploads are on, as by default. */
export async function runLangfuseCalls(
  server: ServerProcess,
  token: string,
): Promise<Record<string, unknown>> {
  const env = {
    PATH: process.env["PATH"],
    LANGFUSE_BASE_URL: server.url,
    LANGFUSE_PUBLIC_KEY: "ledger",
    LANGFUSE_SECRET_KEY: token,
  };
  const command = [await python(), `${import.meta.dir}/langfuse_calls.py`];
  const run = Bun.spawn(command, { env, stderr: "pipe", timeout: 240_000 });
  const [outcomes, printed] = await Promise.all([run.stdout.text(), run.stderr.text()]);
  if ((await run.exited) !== 0) throw new Error(`the calls have failed: ${printed}`);
  return JSON.parse(outcomes) as Record<string, unknown>;
}

function python(): Promise<string> {
  return environmentWith("tracers", [`${import.meta.dir}/requirements.txt`]);
}

async function programFor(words: readonly string[]): Promise<string[]> {
  const folder = import.meta.dir;
  if (!words.includes("js")) return [await python(), `${folder}/chat.py`];
  await outputOf([bun, "install", "--frozen-lockfile"], { cwd: folder });
  return ["node", `${folder}/chat.mjs`];
}
