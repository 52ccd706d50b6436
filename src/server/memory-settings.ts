/**
 * The settings of the local memory's server. They come from a file in its directory, so they are the same whichever host starts first.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  ConfigError,
  type ConfigProblem,
  fields,
  type NamedFile,
  problemOf,
  resolveConfig,
  type ServerConfig,
  type Setting,
  type SettingsFile,
} from "../system/config.ts";

/** Other settings could open the memory to other users, or hide its server from the hosts. */
const allowedKeys = fields
  .map(({ fileKey }) => fileKey)
  .filter((key) => /^(?:embed|rerank|index|retain)\b/.test(key));

/**
 * Takes nothing from the environment, whose settings are meant for other servers. Tokens keep other users of the machine out.
 * Rejects with ConfigError.
 */
export async function memoryConfig(
  data: string,
  read: (file: NamedFile) => Promise<SettingsFile>,
): Promise<ServerConfig> {
  const path = join(data, "memory.toml");
  const file = existsSync(path) ? await read({ path, source: "the local memory" }) : undefined;
  const given = (["server", "client"] as const).flatMap(
    (scope) => resolveConfig(scope, { flags: {}, env: {}, file }).settings,
  );
  const refused = given.filter(({ from, field }) => from === "file" && !allowedKeys.includes(field.fileKey));
  if (refused.length > 0) throw new ConfigError(refused.map(notAllowed));
  const anyPort = "127.0.0.1:0";
  const flags = { data, http: anyPort, grpc: anyPort, auth: "always", logLevel: "warn", drainMs: "500" };
  const { config } = resolveConfig("server", { flags, env: {}, file });
  // Each host has another working directory.
  const inData = (keyFile: string | undefined): string | undefined => keyFile && resolve(data, keyFile);
  return {
    ...config,
    embedKeyFile: inData(config.embedKeyFile),
    rerankKeyFile: inData(config.rerankKeyFile),
  };
}

function notAllowed({ field, source }: Setting): ConfigProblem {
  const remedy = `use only ${allowedKeys.join(", ")}`;
  return problemOf({ field: field.name, source, remedy }, "the local memory does not take this setting");
}
