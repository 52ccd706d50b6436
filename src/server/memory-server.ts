/**
 * A server on the directory of the local memory, which `mcp` and `memory` find by its published address.
 *
 * @module
 */

import { formatHostPort, type ServerConfig } from "../system/config.ts";
import { publishAddress } from "../api/mcp/memory-address.ts";
import type { Server } from "./server.ts";

const loopbackOf: Readonly<Record<string, string>> = { "0.0.0.0": "127.0.0.1", "::": "::1" };

/** Publishes the address of a server until it stops. Stops the server if that fails. */
export async function published(server: Server, { data, http, tlsCert }: ServerConfig): Promise<Server> {
  const address = formatHostPort({ host: loopbackOf[http.host] ?? http.host, port: server.httpPort });
  try {
    const lock = await publishAddress(data, `${tlsCert === undefined ? "http" : "https"}://${address}`);
    return {
      ...server,
      crashed: server.crashed.finally(() => lock.release()),
      stop() {
        lock.release();
        return server.stop();
      },
    };
  } catch (error) {
    await server.stop();
    throw error;
  }
}
