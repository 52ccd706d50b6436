/**
 * The TLS connections of both listeners, as far as client certificates need them.
 *
 * @module
 */

import type { Server, TlsOptions, TLSSocket } from "node:tls";
import type { Tls } from "./listeners.ts";

/** The connections of HTTP requests that came through `http/tls-front.ts`. */
export const requestSockets = new WeakMap<Request, TLSSocket>();

/** Takes `Credentials.connection` of a listener with TLS. */
export function socketOf(connection: object): TLSSocket | undefined {
  if (connection instanceof Request) return requestSockets.get(connection);
  return connection as TLSSocket;
}

/** A client without a good certificate may still have a token, so the handshake lets it pass. An authority need not be a root. */
export function secureOptions({ cert, key, ca }: Tls): TlsOptions {
  return ca === undefined
    ? { cert, key }
    : { cert, key, ca: [...ca], requestCert: true, rejectUnauthorized: false, allowPartialTrustChain: true };
}

/**
 * Returns what gives a server other certificates. Clients are verified only when they connect: so those that were accepted are
 * disconnected when an authority is removed, and those that were not when one is added.
 */
export function renewalOf(server: Server, first: Tls): (tls: Tls) => void {
  let before = first.ca ?? [];
  const certified = new Set<TLSSocket>();
  if (first.ca !== undefined)
    server.on("secureConnection", (socket) => {
      if (socket.getPeerCertificate()?.raw !== undefined)
        certified.add(socket.once("close", () => certified.delete(socket)));
    });
  return (tls) => {
    server.setSecureContext(secureOptions(tls));
    const { ca = [] } = tls;
    const isRemoved = before.some((one) => !ca.includes(one));
    const isAdded = ca.some((one) => !before.includes(one));
    for (const socket of certified) if (socket.authorized ? isRemoved : isAdded) socket.destroy();
    before = ca;
  };
}
