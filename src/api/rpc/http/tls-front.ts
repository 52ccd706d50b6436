/**
 * TLS for the HTTP port when clients may show certificates. Bun.serve can ask for one, and does not tell whose it is; so node:tls
 * takes the connections, and passes their bytes to a Bun.serve on loopback, which answers no other connections.
 *
 * @module
 */

import { once } from "node:events";
import { type AddressInfo, connect, type Socket } from "node:net";
import { createServer, type TLSSocket } from "node:tls";
import type { Log } from "../../../core/log.ts";
import type { Listener, Tls } from "../listeners.ts";
import { LossLog } from "../loss-log.ts";
import { renewalOf, requestSockets, secureOptions } from "../secure-connections.ts";
import { stopAccepting } from "../stop-accepting.ts";
import { lossOfHandshake } from "../stray-telemetry.ts";
import type { ConnectionBound } from "./connection-bound.ts";

/** Gives a request the connection of its client. Returns false if it has not come through the front. */
export type FromFront = (request: Request, from: Bun.SocketAddress | null) => boolean;

interface TlsFrontOptions {
  readonly host: string;
  readonly port: number;
  readonly tls: Tls;
  readonly bound: ConnectionBound;
  readonly log: Log;
}

const loopback = "127.0.0.1";
const handshakeMs = 10_000;
const keepAliveMs = 30_000;
/** How long the last bytes of answers may take at a stop. */
const lastWordsMs = 250;

/** Opens the port, and with `startBehind` the listener that answers. Rejects with the system's error. */
export async function startTlsFront(
  { host, port, tls, bound, log }: TlsFrontOptions,
  startBehind: (place: { host: string; port: number; tls: undefined; front: FromFront }) => Listener,
): Promise<Listener> {
  const byPort = new Map<number, TLSSocket>();
  const open = new Set<Socket>();
  const front: FromFront = (request, from) => {
    const client = from?.address === loopback ? byPort.get(from.port) : undefined;
    if (client === undefined) return false;
    requestSockets.set(request, client);
    // Links and cookies are made for the address that the client has called.
    Object.defineProperty(request, "url", { value: request.url.replace(/^http:/, "https:") });
    return true;
  };
  const behind = startBehind({ host: loopback, port: 0, tls: undefined, front });
  const options = { ...secureOptions(tls), ALPNProtocols: ["h2", "http/1.1"], handshakeTimeout: handshakeMs };
  const server = createServer(options, (client) => {
    const inner = connect({ host: loopback, port: behind.port, noDelay: true }, () => {
      const { localPort = 0 } = inner;
      byPort.set(localPort, client);
      inner.once("close", () => byPort.get(localPort) === client && byPort.delete(localPort));
      client.pipe(inner).pipe(client);
    });
    open.add(client.setNoDelay(true).setKeepAlive(true, keepAliveMs));
    // Every error is followed by "close".
    inner.on("error", () => {}).once("close", () => client.destroySoon());
    client
      .on("error", () => {})
      .once("close", () => {
        open.delete(client);
        inner.destroy();
      });
  });
  const losses = new LossLog(log);
  server.on("tlsClientError", (error, socket) => {
    losses.lost(lossOfHandshake("http", error), performance.now());
    socket.destroy();
  });
  try {
    await once(server.listen(port, host), "listening");
  } catch (error) {
    await behind.stop(0);
    throw error;
  }
  bound.listensAt(server.address() as AddressInfo);
  const stop = async (graceMs: number): Promise<void> => {
    await stopAccepting(server.address() as AddressInfo);
    const closed = new Promise((resolve) => server.close(resolve));
    await behind.stop(graceMs);
    await Promise.race([closed, Bun.sleep(lastWordsMs)]);
    for (const client of open) client.destroy();
  };
  let stopped: Promise<void> | undefined;
  return {
    port: (server.address() as AddressInfo).port,
    crashed: Promise.race([behind.crashed, new Promise<Error>((resolve) => server.on("error", resolve))]),
    renew: renewalOf(server, tls),
    stop: (graceMs) => (stopped ??= stop(graceMs)),
  };
}
