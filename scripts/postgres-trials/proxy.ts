/**
 * The network between one server and one host of the database: a TCP proxy on loopback that holds bytes back and cuts connections.
 *
 * @module
 */

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export type Direction = "requests" | "answers";

/** One direction of a connection. */
class Flow {
  readonly #to: Socket;
  #held: Buffer[] | undefined;
  #hasEnded = false;

  constructor(from: Socket, to: Socket) {
    this.#to = to;
    from.on("data", (bytes: Buffer) => {
      if (this.#held === undefined) to.write(bytes);
      else this.#held.push(bytes);
    });
    from.on("error", () => from.destroy());
    from.on("close", () => {
      this.#hasEnded = true;
      if (this.#held === undefined) to.end();
    });
  }

  /** Nothing arrives from now on, not even that the other side has closed. */
  hold(): void {
    this.#held ??= [];
  }

  release(): void {
    for (const bytes of this.#held ?? []) this.#to.write(bytes);
    this.#held = undefined;
    if (this.#hasEnded) this.#to.end();
  }
}

export interface Link extends Readonly<Record<Direction, Flow>> {
  /** Closes the server's side. Requests that are held can still be released to the database. */
  cut(): void;
}

interface Trap {
  readonly text: string;
  readonly direction: Direction;
  readonly sprung: (link: Link) => void;
}

export class TcpProxy implements Disposable {
  readonly #target: () => number | undefined;
  readonly #listener = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  readonly #links = new Set<Link>();
  #isSilent = false;
  #trap: Trap | undefined;

  /** `target` tells the port of the database, if there is one. */
  constructor(target: () => number | undefined) {
    this.#target = target;
  }

  /** Returns HOST:PORT. */
  async listen(): Promise<string> {
    await once(this.#listener.listen(0, "127.0.0.1"), "listening");
    return `127.0.0.1:${(this.#listener.address() as AddressInfo).port}`;
  }

  /** Holds one direction of the connection that next sends `text` to the database, beginning with that request. */
  trap(text: string, direction: Direction): Promise<Link> {
    return new Promise((sprung) => {
      this.#trap = { text, direction, sprung };
    });
  }

  cut(): void {
    for (const link of this.#links) link.cut();
  }

  /** Holds everything, of new connections too. */
  silence(): void {
    this.#isSilent = true;
    for (const flow of this.#flows()) flow.hold();
  }

  resume(): void {
    this.#isSilent = false;
    for (const flow of this.#flows()) flow.release();
  }

  [Symbol.dispose](): void {
    this.#listener.close();
    this.cut();
    this.resume();
  }

  #flows(): Flow[] {
    return [...this.#links].flatMap(({ requests, answers }) => [requests, answers]);
  }

  #accept(server: Socket): void {
    const port = this.#target();
    if (port === undefined) return void server.destroy();
    const database = connect({ host: "127.0.0.1", port, noDelay: true });
    const link: Link = {
      requests: new Flow(server, database),
      answers: new Flow(database, server),
      cut: () => void server.destroy(),
    };
    let tail = Buffer.alloc(0);
    server.prependListener("data", (bytes: Buffer) => {
      if (this.#trap === undefined) return;
      const { text, direction, sprung } = this.#trap;
      const seen = Buffer.concat([tail, bytes]);
      // The client for commits with a standby sends bytes in hexadecimal.
      const hex = Buffer.from(text).toString("hex");
      tail = seen.subarray(-hex.length);
      if (!seen.includes(text) && !seen.includes(hex)) return;
      this.#trap = undefined;
      link[direction].hold();
      sprung(link);
    });
    for (const socket of [server, database])
      socket.on("close", () => {
        if (server.destroyed && database.destroyed) this.#links.delete(link);
      });
    this.#links.add(link);
    if (this.#isSilent) this.silence();
  }
}
