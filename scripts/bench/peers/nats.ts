import { existsSync } from "node:fs";
import { connect } from "node:net";
import { homedir } from "node:os";
import { join } from "node:path";
import { freePort } from "../../../test/support/free-port.ts";
import { type Bench, scratchDirectory, scratchFile } from "../run/bench.ts";
import { runChild, startChild } from "../run/child.ts";

/** docs/internals/benchmarking.md installs a current version here. */
const ownProgram = join(homedir(), ".cache", "converge-ledger", "nats-peer", "nats-server");
export const natsProgram: string = existsSync(ownProgram) ? ownProgram : "nats-server";

/** A stream syncs one message at a time, so several streams are faster than one. */
export const natsStreams = 16;

export interface Nats extends AsyncDisposable {
  readonly pid: number;
  readonly port: number;
  readonly syncsEveryMessage: boolean;
  /** Of all streams. */
  totals(): Promise<{ readonly messages: number; readonly bytes: number }>;
}

export interface NatsConnection extends Disposable {
  /** Publishes a message, and returns the JSON of the reply. Throws if the reply is an error. */
  request<Reply>(subject: string, body: string): Promise<Reply>;
  subscribe(subject: string, onMessage: (body: string) => void): void;
}

/** Tells whether a version has `sync_interval: always`, which came with 2.10. */
export function canSyncEveryMessage(version: string): boolean {
  return Bun.semver.satisfies(version, ">=2.10.0");
}

/** Starts a JetStream server that syncs before every acknowledgement, if it can. It stores `append.NAME` under `stored.STREAM.NAME`. */
export async function startNats(bench: Bench): Promise<Nats> {
  await using stack = new AsyncDisposableStack();
  const data = stack.use(await scratchDirectory(bench, "nats"));
  const [port, monitorPort] = [await freePort(), await freePort()];
  const syncsEveryMessage = canSyncEveryMessage(
    /\d+\.\d+\.\d+/.exec(await runChild([natsProgram, "--version"]))?.[0] ?? "",
  );
  const settings = [
    `listen: "127.0.0.1:${port}"`,
    `http: "127.0.0.1:${monitorPort}"`,
    `jetstream { store_dir: ${JSON.stringify(data.path)}${syncsEveryMessage ? ", sync_interval: always" : ""} }`,
    `mappings { "append.*": "stored.{{partition(${natsStreams},1)}}.{{wildcard(1)}}" }`,
  ];
  const server = stack.use(startChild([natsProgram, "-c", await scratchFile(bench, settings.join("\n"))]));
  await server.line(/Server is ready/);
  using connection = connectNats(port);
  for (let index = 0; index < natsStreams; index++) {
    const stream = { name: `entries${index}`, subjects: [`stored.${index}.*`], storage: "file" };
    await connection.request(`$JS.API.STREAM.CREATE.${stream.name}`, JSON.stringify(stream));
  }
  const started = stack.move();
  return {
    pid: server.pid,
    port,
    syncsEveryMessage,
    totals: async () => {
      const answer = await fetch(`http://127.0.0.1:${monitorPort}/jsz`, { keepalive: false });
      return (await answer.json()) as { messages: number; bytes: number };
    },
    [Symbol.asyncDispose]: async () => await started.disposeAsync(),
  };
}

/** Opens a connection for ASCII messages without headers, and for one request at a time. */
export function connectNats(port: number): NatsConnection {
  const socket = connect({ host: "127.0.0.1", port, noDelay: true }).setEncoding("latin1");
  const subscribers: ((body: string) => void)[] = [];
  const subscribe: NatsConnection["subscribe"] = (subject, onMessage) =>
    void socket.write(`SUB ${subject} ${subscribers.push(onMessage) - 1}\r\n`);
  let reply: PromiseWithResolvers<string> | undefined;
  let received = "";
  socket.on("error", (error) => reply?.reject(error));
  socket.on("close", () => reply?.reject(new Error("NATS closed the connection")));
  socket.on("data", (text: string) => {
    received += text;
    for (let lineEnd; (lineEnd = received.indexOf("\r\n")) >= 0;) {
      const words = received.slice(0, lineEnd).split(" ");
      const end = words[0] === "MSG" ? lineEnd + 2 + Number(words.at(-1)) : lineEnd;
      if (received.length < end + 2) return;
      if (words[0] === "MSG") subscribers[Number(words[2])]?.(received.slice(lineEnd + 2, end));
      if (words[0] === "PING") socket.write("PONG\r\n");
      received = received.slice(end + 2);
    }
  });
  socket.write('CONNECT {"verbose":false}\r\n');
  const inbox = `inbox.${crypto.randomUUID()}`;
  subscribe(inbox, (body) => reply?.resolve(body));
  return {
    subscribe,
    request: async <Reply>(subject: string, body: string): Promise<Reply> => {
      reply = Promise.withResolvers();
      socket.write(`PUB ${subject} ${inbox} ${body.length}\r\n${body}\r\n`);
      const text = await reply.promise;
      if (text.includes('"error"')) throw new Error(`NATS refused ${subject}: ${text}`);
      return JSON.parse(text) as Reply;
    },
    [Symbol.dispose]: () => void socket.destroy(),
  };
}
