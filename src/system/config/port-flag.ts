/**
 * `--port`, which changes the port of the setting `http` and keeps its host. It has no variable: Kubernetes sets
 * `CONVERGE_LEDGER_PORT` in every container beside a service of that name.
 *
 * @module
 */

import { quote } from "../../core/errors.ts";
import type { Setting } from "./fields.ts";
import { formatHostPort, type HostPort } from "./kinds.ts";
import { byName, type ConfigProblem, problemOf } from "./problems.ts";

export const portFlag = {
  flag: "--port",
  placeholder: "PORT",
  description:
    "port for HTTP, on the host of --http; unless it is 8080, gRPC takes a free port if --grpc is not set",
} as const;

const portMax = 65_535;
const accepts = `a port number from 0 to ${portMax}`;

/** Returns the settings of a server with the value of the flag applied, or adds to `problems`. */
export function withPort(
  settings: readonly Setting[],
  given: string,
  problems: ConfigProblem[],
): readonly Setting[] {
  const { http, grpc } = byName(settings);
  const refuse = (said: string, remedy: string): readonly Setting[] => {
    problems.push(problemOf({ field: "port", source: portFlag.flag, value: given, accepts, remedy }, said));
    return settings;
  };
  const port = Number(given);
  if (!/^\d{1,5}$/.test(given) || port > portMax)
    return refuse(
      `cannot use ${quote(given)} (accepts ${accepts})`,
      "write the port alone, like 8081, or give --http HOST:PORT",
    );
  // The address could not be read, and has its problem already.
  if (http.text === undefined) return settings;
  if (http.from === "flag" && http.value.port !== port)
    return refuse(`${port} is not the port of --http ${http.text}`, "leave one of the two out");
  // Sharing the default by who starts first would send gRPC clients to another ledger after a restart.
  const movesGrpc = grpc.from === "default" && port !== (http.field.default as HostPort).port;
  return settings.map((setting) => {
    if (setting === http) return atPort(http, port);
    return setting === grpc && movesGrpc ? atPort(grpc, 0) : setting;
  });
}

function atPort(setting: Setting & { readonly value: HostPort }, port: number): Setting {
  const value = { host: setting.value.host, port };
  return { ...setting, value, text: formatHostPort(value), from: "flag", source: portFlag.flag };
}
