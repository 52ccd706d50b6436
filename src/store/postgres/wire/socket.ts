/**
 * The socket of a connection to PostgreSQL, with TLS as the address asks for it.
 *
 * @module
 */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { connect, isIP, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import { tlsRequest } from "./messages.ts";

export interface SocketAddress {
  /** One that begins with `/` is a socket, or its directory. */
  readonly host: string;
  readonly port: number;
  /** Undefined if TLS is not asked for. */
  readonly tls: ConnectionOptions | undefined;
  readonly requiresTls: boolean;
}

export interface OpenSocket {
  readonly socket: Socket;
  /** The database's, if the socket has TLS. */
  readonly certificate?: Buffer;
}

/** `signal` destroys the socket, also later. `onEnd` is called when it fails or closes, and must abort `signal`. */
export async function openSocket(
  { host, port, tls, requiresTls }: SocketAddress,
  signal: AbortSignal,
  onEnd: (error?: Error) => void,
): Promise<OpenSocket> {
  const watched = <Kind extends Socket>(socket: Kind): Kind => {
    signal.addEventListener("abort", () => socket.destroy());
    return socket.on("error", onEnd).on("close", () => onEnd());
  };
  const inDirectory = `${host}/.s.PGSQL.${port}`;
  const socket = watched(
    host.startsWith("/")
      ? connect(existsSync(inDirectory) ? inDirectory : host)
      : connect({ host, port, noDelay: true, keepAlive: true, keepAliveInitialDelay: 60_000 }),
  );
  await once(socket, "connect", { signal });
  if (tls === undefined) return { socket };
  socket.write(tlsRequest);
  // Bytes after this one would be unencrypted, so they make it no answer.
  const answer = String((await once(socket, "data", { signal }))[0]);
  if (answer === "N" && !requiresTls) return { socket };
  if (answer !== "S") throw new Error("the database does not accept TLS; check sslmode");
  const secure = watched(connectTls({ ...tls, socket, host, ...(isIP(host) === 0 && { servername: host }) }));
  await once(secure, "secureConnect", { signal });
  return { socket: secure, certificate: secure.getPeerCertificate().raw };
}
