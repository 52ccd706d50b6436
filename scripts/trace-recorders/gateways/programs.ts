/**
 * Starts the gateways. Each offers the alias `support` for one model, and falls back on another. Their telemetry, update checks and
 * downloads are off.
 *
 * @module
 */

import { dirname } from "node:path";
import { freePort } from "../../../test/support/free-port.ts";
import { until } from "../../../test/support/until.ts";
import { pythonWith } from "../python-with.ts";
import type { Gateway, Place, Variables } from "../run-traced.ts";

interface Program {
  /** The first word is a program of its package. The address is added. */
  readonly command: readonly string[];
  readonly env: (ledgerUrl: string) => Variables;
  readonly healthPath: string;
  readonly apiPath: string;
  /** A script that gets the address of the running gateway. */
  readonly setUp?: string;
}

const folder = import.meta.dir;
const startMsMax = 300_000;
/** A gateway ends its spans after it has answered, and exports them in batches. */
const exportMs = 5000;

const programs = {
  litellm: {
    command: ["litellm", "--config", `${folder}/litellm.yaml`],
    env: () => ({
      LITELLM_TELEMETRY_DISABLED: "true",
      LITELLM_OFFLINE_MODE: "true",
    }),
    healthPath: "/health/liveliness",
    apiPath: "/v1",
  },
  mlflow: {
    command: ["mlflow", "server", "--workers", "1", "--backend-store-uri", "sqlite:///mlflow.db"],
    env: (ledgerUrl) => ({
      OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `${ledgerUrl}/v1/traces`,
      MLFLOW_DISABLE_TELEMETRY: "true",
      MLFLOW_MODEL_CATALOG_URI: "",
      MLFLOW_SERVER_ENABLE_JOB_EXECUTION: "false",
      // The stand-in is on loopback, without TLS.
      MLFLOW_GATEWAY_API_BASE_ALLOWED_SCHEMES: "http",
      MLFLOW_GATEWAY_API_BASE_ALLOW_PRIVATE_IPS: "true",
    }),
    healthPath: "/health",
    apiPath: "/gateway/mlflow/v1",
    setUp: `${folder}/mlflow_endpoint.py`,
  },
} satisfies Record<string, Program>;

export type GatewayName = keyof typeof programs;

export async function versionOf(name: GatewayName): Promise<string> {
  return new RegExp(`^${name}==(.+)`, "m").exec(await Bun.file(lockFileOf(name)).text())?.[1] ?? "unknown";
}

/** Installs the gateway on first use. */
export async function startGateway(name: GatewayName, { cwd, env: given }: Place): Promise<Gateway> {
  const { command, env: ownVariables, healthPath, apiPath, setUp }: Program = programs[name];
  const python = await pythonWith(`gateways-${name}`, [lockFileOf(name)]);
  const port = String(await freePort());
  const origin = `http://127.0.0.1:${port}`;
  const env = {
    ...given,
    ...ownVariables(given["CONVERGE_LEDGER_URL"] ?? ""),
    PATH: dirname(python),
    OTEL_SERVICE_NAME: "gateway",
    OTEL_BSP_SCHEDULE_DELAY: "200",
  };
  const place = { cwd, env, stdout: "ignore" } as const;
  // A server has workers, so its whole group is ended.
  const server = Bun.spawn([...command, "--host", "127.0.0.1", "--port", port], { ...place, detached: true });
  await using held = new AsyncDisposableStack();
  held.defer(async () => {
    if (server.exitCode === null) process.kill(-server.pid, "SIGTERM");
    await server.exited;
  });
  const isSettled = async (): Promise<boolean> =>
    server.exitCode !== null || (await fetch(origin + healthPath)).ok;
  await until(`${name} answers`, isSettled, startMsMax);
  if (server.exitCode !== null) throw new Error(`${name} has ended with ${server.exitCode}`);
  if (setUp !== undefined && (await Bun.spawn([python, setUp, origin], place).exited) !== 0)
    throw new Error(`${setUp} has failed`);
  held.defer(() => Bun.sleep(exportMs));
  return Object.assign(held.move(), { url: origin + apiPath });
}

function lockFileOf(name: GatewayName): string {
  return `${folder}/requirements/${name}.txt`;
}
