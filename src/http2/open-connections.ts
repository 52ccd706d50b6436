import type { Server, Socket } from "node:net";
import { Connection } from "./connection.ts";
import type { Stream } from "./stream.ts";

/** A client is asked for a sign of life this often, and dropped if it gives none until the next time. TCP alone takes minutes. */
const keepaliveMs = 15_000;
/** A connection that is over lives on this long, so that its client can read why. */
const lastWordsMs = 250;
/** The answers of calls that are cut get this long to leave. */
const cutMs = 50;

export interface Service {
  /** A request has begun. */
  stream(stream: Stream): void;
  /** The connection is about to end in the middle of this call. */
  cut(stream: Stream): void;
  /** A connection has ended by a fault of its client or of the network. */
  failed(error: Error): void;
}

/** Speaks HTTP/2 on every connection of a TCP or TLS server, and knows them all, so that the server can be closed for certain. */
export class OpenConnections {
  readonly #server: Server;
  readonly #service: Service;
  /** TCP sockets that have no connection yet, by their ends: nothing else tells which one a TLS socket is on. */
  readonly #accepted = new Map<string, Socket>();
  /** Each with its TCP socket. */
  readonly #connections = new Map<Connection, Socket>();
  #allClosed: PromiseWithResolvers<void> | undefined;

  constructor(server: Server, isSecure: boolean, service: Service) {
    this.#server = server;
    this.#service = service;
    server.on("connection", (socket) => (isSecure ? this.#accept(socket) : this.#serve(socket, socket)));
    server.on("secureConnection", (socket: Socket) => {
      const ends = endsOf(socket);
      const tcp = this.#accepted.get(ends);
      this.#accepted.delete(ends);
      if (tcp === undefined) socket.destroy();
      else this.#serve(socket, tcp);
    });
  }

  /**
   * Accepts no more connections and no more calls; resolves when every connection has ended: those without a call at
   * once, the others with their last call, or at the end of the grace.
   */
  async close(graceMs: number): Promise<void> {
    this.#allClosed = Promise.withResolvers();
    this.#server.close();
    for (const socket of this.#accepted.values()) socket.destroy();
    for (const connection of this.#connections.keys()) connection.goAway();
    const cut = setTimeout(
      () => {
        for (const connection of this.#connections.keys()) this.#cut(connection);
      },
      graceMs === 0 ? 0 : graceMs + lastWordsMs,
    );
    if (this.#connections.size > 0) await this.#allClosed.promise;
    clearTimeout(cut);
  }

  #accept(socket: Socket): void {
    const ends = endsOf(socket);
    this.#accepted.set(ends, socket);
    socket.once("close", () => this.#accepted.get(ends) === socket && this.#accepted.delete(ends));
  }

  #serve(socket: Socket, tcp: Socket): void {
    const service = this.#service;
    let lingering: Timer | undefined;
    const linger = (): void => {
      lingering ??= setTimeout(() => socket.destroy(), lastWordsMs);
    };
    const connection = new Connection(socket.setNoDelay(true), {
      stream: (stream) => service.stream(stream),
      failed(error) {
        service.failed(error);
        linger();
      },
    });
    this.#connections.set(connection, tcp);
    const keepalive = setInterval(() => connection.ping() || this.#cut(connection), keepaliveMs);
    socket.on("data", (bytes: Buffer) => connection.receive(bytes));
    socket.on("drain", () => connection.sender.drained());
    socket.on("error", (error) => service.failed(error));
    // A client that leaves by itself may still be taking its last answer. The keepalive bounds that.
    socket.once("finish", () => this.#allClosed !== undefined && linger());
    socket.once("end", () => socket.destroy());
    socket.once("close", () => {
      clearInterval(keepalive);
      clearTimeout(lingering);
      this.#connections.delete(connection);
      if (this.#connections.size === 0) this.#allClosed?.resolve();
      connection.lost();
    });
    if (this.#allClosed !== undefined) connection.goAway();
  }

  /** The socket is reset: a client that was told GOAWAY and sees the connection end in good order may go on waiting. */
  #cut(connection: Connection): void {
    for (const stream of connection.streams) if (stream.isWritable) this.#service.cut(stream);
    setTimeout(() => this.#connections.get(connection)?.resetAndDestroy(), cutMs);
  }
}

function endsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
