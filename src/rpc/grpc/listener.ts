/**
 * The gRPC listener: HTTP/2 with prior knowledge, or TLS. It also answers Connect and gRPC-Web.
 *
 * @module
 */

import http2 from "node:http2";
import { once } from "node:events";
import type { IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { limits } from "../../core/limits.ts";
import type { Log, Notices } from "../../core/log.ts";
import type { ByteBudget } from "../byte-budget.ts";
import { type Listener, type Tls, LongStreams } from "../listeners.ts";
import { createFastGrpc, type FastGrpcParts } from "./fast-stream.ts";
import { pathUnknown, type Received, refuse, serveStream } from "./general-stream.ts";
import type { MethodHandler } from "../router.ts";
import { renewalOf, secureOptions } from "../secure-connections.ts";
import { hostRefused } from "../http/refusals.ts";
import { http2Options, OpenConnections } from "./open-connections.ts";
import { LargeAnswers } from "./grpc-answer.ts";
import { type Rooms, roomsOf } from "./unsent.ts";
import type { Pass } from "../../access/pass.ts";
import type { Gate } from "../../access/gate.ts";
import { toConnectError } from "../connect-error.ts";
import { codeToHttpStatus } from "@connectrpc/connect/protocol-connect";

interface GrpcListenerOptions extends Omit<FastGrpcParts, "large" | "rooms"> {
  readonly gate: Gate;
  readonly answers: ByteBudget;
  /** For answers that clients have not taken; unless given, that of {@link roomsOf}. */
  readonly rooms?: Rooms;
  readonly host: string;
  /** 0 picks a free one. */
  readonly port: number;
  readonly tls: Tls | undefined;
  readonly handlers: ReadonlyMap<string, MethodHandler>;
  /** Returns false for a request that came under a name it must not come under. */
  readonly isHostAllowed: (host: string | undefined) => boolean;
  readonly log: Log;
  readonly notices: Notices;
}

/** Opens the listener. Rejects with the system's error if it cannot. */
export async function startGrpcListener(options: GrpcListenerOptions): Promise<Listener> {
  const { tls, log } = options;
  const secure =
    tls === undefined ? undefined : http2.createSecureServer({ ...http2Options, ...secureOptions(tls) });
  const server = secure ?? http2.createServer(http2Options);
  const connections = new OpenConnections(server);
  server.on("sessionError", (error) => log.debug("a connection failed", { error }));
  server.on("tlsClientError", (error) => log.debug("a TLS handshake failed", { error }));
  server.on("stream", createDispatcher(options));
  await once(server.listen(options.port, options.host), "listening");
  const crashed = new Promise<Error>((resolve) => server.on("error", resolve));
  let stopped: Promise<void> | undefined;
  return {
    port: (server.address() as AddressInfo).port,
    crashed,
    ...(secure && tls && { renew: renewalOf(secure, tls) }),
    stop: (graceMs) => (stopped ??= connections.close(graceMs)),
  };
}

function createDispatcher(
  options: GrpcListenerOptions,
): (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, flags: number, rawHeaders: string[]) => void {
  const { handlers, log } = options;
  const large = new LargeAnswers(options.metrics, log);
  const { rooms = roomsOf(options.answers) } = options;
  const takeFast = createFastGrpc({ ...options, large, rooms });
  const longStreams = new LongStreams<ServerHttp2Stream["session"]>(limits.grpcConnectionStreamsMax);
  /** Returns whether a stream has a place on its connection; if not, it has been refused. */
  const hasPlace = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders): boolean => {
    try {
      stream.once("close", longStreams.begin(stream.session));
      return true;
    } catch (error) {
      refuse(stream, headers, 429, error);
      return false;
    }
  };
  const answer = (
    handler: MethodHandler,
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    pass: Pass,
  ): void => {
    if (handler.isStream && !hasPlace(stream, headers)) return;
    const serve = (received: Received | undefined): void => {
      serveStream({ handler, pass, stream, headers, received, log, large, appends: rooms.appends }).catch(
        reportError,
      );
    };
    if (!takeFast(stream, headers, pass, serve)) serve(undefined);
  };
  return (stream, headers) => {
    // Without a listener a reset by the client would end the process.
    stream.on("error", (error) => log.debug("a stream failed", { error }));
    // Proxies may send the one in the place of the other.
    const host = headers[":authority"] ?? headers.host;
    if (!options.isHostAllowed(host))
      return refuse(stream, headers, 421, hostRefused(":authority", host ?? ""));
    const path = pathOf(headers[":path"] ?? "");
    const handler = handlers.get(path);
    if (handler === undefined) return refuse(stream, headers, 404, pathUnknown(path));
    const shown = { connection: stream, header: (name: string) => headers[name]?.toString() };
    const admitted = options.gate.admit(shown, handler.right);
    if (!(admitted instanceof Promise)) return answer(handler, stream, headers, admitted);
    admitted
      .then(
        (pass) => (stream.destroyed ? undefined : answer(handler, stream, headers, pass)),
        (error: unknown) => refuse(stream, headers, codeToHttpStatus(toConnectError(error).code), error),
      )
      .catch(reportError);
  };
}

/** Returns a path without its query. */
function pathOf(target: string): string {
  const query = target.indexOf("?");
  return query === -1 ? target : target.slice(0, query);
}
