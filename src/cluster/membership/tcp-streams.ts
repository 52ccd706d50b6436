import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { asError } from "../../core/errors.ts";
import type { GossipCounts } from "./cluster.ts";
import { limits } from "../../core/limits.ts";
import type { Endpoint } from "../swim/endpoint.ts";
import type { StreamId } from "../swim/machine.ts";
import { endpointOf, formatIp, localAddressFor } from "./addresses.ts";

/** What happens on streams. Calls about a stream come in this order, and none after {@link TcpStreams.close} of it. */
interface StreamEvents {
  /** Somebody has connected; `stream` is negative. */
  readonly onOpened: (stream: StreamId, from: Endpoint) => void;
  readonly onData: (stream: StreamId, bytes: Uint8Array) => void;
  /** The last call about `stream`. */
  readonly onEnded: (stream: StreamId, error: string | undefined) => void;
}

export type OnPeerConnection = (socket: Socket, first: Uint8Array, from: Endpoint) => void;

interface TcpStreamsOptions {
  readonly local: Endpoint;
  /** Of one exchange that another node began. */
  readonly timeoutMs: number;
  readonly after: (afterMs: number, ring: () => void) => () => void;
  readonly counters: GossipCounts;
  readonly events: StreamEvents;
  /**
   * Takes connections of nodes, with what was read of them. They end with the listener, and are otherwise none of the
   * streams here. Without it they are streams like any other, that is, no sense is made of them.
   */
  readonly onPeerConnection?: OnPeerConnection | undefined;
  /** The listener is lost; called once, and not after {@link TcpStreams.stop}. */
  readonly onDied: (error: Error) => void;
}

/** No message of memberlist begins with it, and every connection between nodes does. */
const peerConnectionByte = 0xc1;
const firstByteMs = 3000;

/** Streams that others open to an address, and streams from there to others. */
export class TcpStreams {
  readonly port: number;
  readonly #server: Server;
  readonly #options: TcpStreamsOptions;
  readonly #streams = new Map<StreamId, TcpStream>();
  readonly #sockets = new Set<Socket>();
  /** Of nodes, handed on. */
  readonly #peers = new Set<Socket>();
  /** Connections that have not said yet what they are, the oldest first. */
  readonly #silent = new Set<Socket>();
  #inbound = 0;
  #lastInbound = 0;
  /** What all streams together may still receive. */
  readonly #budget = { bytes: limits.gossipStreamsBytesMax };
  #stopped: Promise<void> | undefined;

  /** Rejects with the system's error if the address cannot be had. */
  static async open(options: TcpStreamsOptions): Promise<TcpStreams> {
    const { address, port } = options.local;
    const server = createServer({ allowHalfOpen: true });
    await once(
      server.listen({ host: formatIp(address), port, backlog: limits.gossipStreamsMax }),
      "listening",
    );
    return new TcpStreams(server, options);
  }

  /** `server` listens. */
  constructor(server: Server, options: TcpStreamsOptions) {
    this.#server = server;
    this.#options = options;
    this.port = (server.address() as AddressInfo).port;
    server.on("connection", (socket) => this.#accept(socket));
    const died = (error: Error): void => {
      if (this.#stopped === undefined) options.onDied(error);
    };
    server.on("error", died);
    server.on("close", () => died(new Error("the TCP listener was closed by the system")));
  }

  /** Connects to `to` and sends `bytes`. `stream` is positive and new; `timeoutMs` is for all of the exchange. */
  connect(stream: StreamId, to: Endpoint, bytes: Uint8Array, timeoutMs: number): void {
    if (this.#stopped !== undefined) return;
    const { counters, events, local } = this.#options;
    counters.streamsOut += 1;
    if (this.#sockets.size - this.#inbound >= limits.gossipStreamsMax) {
      counters.streamErrors += 1;
      return events.onEnded(stream, `more than ${limits.gossipStreamsMax} streams are open`);
    }
    try {
      const localAddress = localAddressFor(to, local);
      const target = { host: formatIp(to.address), port: to.port, allowHalfOpen: true };
      const socket = connect(localAddress === undefined ? target : { ...target, localAddress });
      this.#add(stream, socket, timeoutMs).write(bytes);
    } catch (error) {
      counters.streamErrors += 1;
      events.onEnded(stream, asError(error).message);
    }
  }

  /** Bytes for streams that are gone are dropped. */
  write(stream: StreamId, bytes: Uint8Array): void {
    this.#streams.get(stream)?.write(bytes);
  }

  /** Sends what was written to `stream`, then ends it. */
  close(stream: StreamId): void {
    this.#streams.get(stream)?.close();
    this.#streams.delete(stream);
  }

  /** Cuts all streams and frees the port. Never rejects. */
  stop(): Promise<void> {
    this.#stopped ??= new Promise((resolve) => {
      this.#server.close(() => resolve());
      for (const socket of [...this.#silent, ...this.#sockets, ...this.#peers]) socket.destroy();
    });
    return this.#stopped;
  }

  #accept(socket: Socket): void {
    const { onPeerConnection } = this.#options;
    const from = endpointOf(socket.remoteAddress, socket.remotePort);
    if (from === undefined || this.#stopped !== undefined) {
      // It has been cut by the other side already if it has no address.
      socket.on("error", () => undefined);
      socket.resetAndDestroy();
      return;
    }
    if (onPeerConnection === undefined) {
      this.#open(socket, from);
      return;
    }
    this.#awaitFirst(socket, (first) => {
      if (first[0] !== peerConnectionByte) {
        this.#open(socket, from)?.received(first);
        return;
      }
      this.#peers.add(socket);
      socket.on("close", () => this.#peers.delete(socket));
      onPeerConnection(socket, first, from);
    });
  }

  /**
   * Calls `onFirst` with the first bytes of `socket`, which nobody listens to then, unless it says nothing. Silent connections are
   * bounded in number and time: whoever connects has something to say.
   */
  #awaitFirst(socket: Socket, onFirst: (first: Uint8Array) => void): void {
    const { after, counters } = this.#options;
    const [oldest] = this.#silent;
    if (oldest !== undefined && this.#silent.size >= limits.gossipSilentMax) oldest.destroy();
    this.#silent.add(socket);
    const finish = (): void => {
      this.#silent.delete(socket);
      cancel();
      socket.off("data", onData);
      socket.off("end", onEnd);
      socket.off("close", onClose);
    };
    const onData = (bytes: Uint8Array): void => {
      finish();
      onFirst(bytes);
      socket.off("error", onError);
    };
    const onEnd = (): void => {
      socket.destroy();
    };
    const onClose = (): void => {
      finish();
      counters.streamErrors += 1;
    };
    const onError = (): void => undefined;
    const cancel = after(Math.min(firstByteMs, this.#options.timeoutMs), () => socket.destroy());
    socket.on("data", onData);
    socket.on("end", onEnd);
    socket.on("close", onClose);
    socket.on("error", onError);
  }

  /** Begins a stream of somebody else, unless there are too many. */
  #open(socket: Socket, from: Endpoint): TcpStream | undefined {
    const { counters, events, timeoutMs } = this.#options;
    if (this.#inbound >= limits.gossipStreamsMax) {
      counters.streamsRefused += 1;
      socket.on("error", () => undefined);
      socket.resetAndDestroy();
      return undefined;
    }
    counters.streamsIn += 1;
    this.#inbound += 1;
    socket.on("close", () => (this.#inbound -= 1));
    this.#lastInbound -= 1;
    const stream = this.#lastInbound;
    const added = this.#add(stream, socket, timeoutMs);
    events.onOpened(stream, from);
    return added;
  }

  #add(stream: StreamId, socket: Socket, timeoutMs: number): TcpStream {
    const { after, counters, events } = this.#options;
    this.#sockets.add(socket);
    const added = new TcpStream(socket, {
      timeoutMs,
      after,
      budget: this.#budget,
      onData: (bytes) => {
        if (this.#stopped === undefined) events.onData(stream, bytes);
      },
      onEnded: (error) => {
        this.#streams.delete(stream);
        if (error !== undefined) counters.streamErrors += 1;
        if (this.#stopped === undefined) events.onEnded(stream, error);
      },
    });
    socket.on("close", () => this.#sockets.delete(socket));
    this.#streams.set(stream, added);
    return added;
  }
}

/** Label, lengths, and what sealing adds to a message. */
const framingBytes = 1024;
/** How long a stream that has sent all waits for the other side to close it, so that nothing sent is lost. */
const lingerMs = 500;

interface TcpStreamOptions {
  /** Of the whole exchange. */
  readonly timeoutMs: number;
  readonly after: (afterMs: number, ring: () => void) => () => void;
  /** Of all streams together. */
  readonly budget: { bytes: number };
  /** `bytes` belong to the receiver. */
  readonly onData: (bytes: Uint8Array) => void;
  /** The last call about the stream, unless {@link TcpStream.close} was called: then there is none. */
  readonly onEnded: (error: string | undefined) => void;
}

/** One connection for one exchange, of bounded time and size, whichever side opened it. */
class TcpStream {
  readonly #socket: Socket;
  readonly #options: TcpStreamOptions;
  readonly #cancelDeadline: () => void;
  #cancelLinger: (() => void) | undefined;
  #receivedBytes = 0;
  /** Nothing is reported any more; what was written is still sent. */
  #isClosing = false;

  /** `socket` must allow half-open connections; it may still be connecting. */
  constructor(socket: Socket, options: TcpStreamOptions) {
    this.#socket = socket;
    this.#options = options;
    const { timeoutMs } = options;
    this.#cancelDeadline = options.after(timeoutMs, () => this.#cut(`took longer than ${timeoutMs} ms`));
    socket.setNoDelay(true);
    socket.on("data", (bytes) => this.received(bytes as Uint8Array));
    socket.on("end", () => this.#ended());
    socket.on("finish", () => {
      this.#cancelLinger = options.after(lingerMs, () => socket.destroy());
    });
    socket.on("error", (error) => this.#report(asError(error).message));
    socket.on("close", () => this.#gone());
  }

  /** `bytes` must not change any more. They are not sent if the stream has ended. */
  write(bytes: Uint8Array): void {
    if (this.#isClosing) return;
    const waiting = this.#socket.writableLength + bytes.length;
    if (waiting > limits.gossipStreamBytesMax + framingBytes) this.#cut("does not take what it is sent");
    else this.#socket.write(bytes);
  }

  /** Sends what was written, and ends the stream without another word. */
  close(): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    this.#socket.end();
  }

  /** Takes what was read from the socket. */
  received(bytes: Uint8Array): void {
    if (this.#receivedBytes + bytes.length > limits.gossipStreamBytesMax + framingBytes)
      return this.#cut(`sent more than ${limits.gossipStreamBytesMax} bytes`);
    if (bytes.length > this.#options.budget.bytes)
      return this.#cut(`was cut, as all together sent more than ${limits.gossipStreamsBytesMax} bytes`);
    this.#options.budget.bytes -= bytes.length;
    this.#receivedBytes += bytes.length;
    if (!this.#isClosing) this.#options.onData(new Uint8Array(bytes));
  }

  /** The other side sends no more, but may still read. */
  #ended(): void {
    this.#report(undefined);
    this.#socket.end();
  }

  #cut(why: string): void {
    this.#report(`the stream ${why}`);
    this.#socket.destroy();
  }

  #report(error: string | undefined): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    this.#options.onEnded(error);
  }

  #gone(): void {
    this.#cancelDeadline();
    this.#cancelLinger?.();
    this.#options.budget.bytes += this.#receivedBytes;
    this.#report("the stream was closed");
  }
}
