import { afterAll, beforeAll, expect, test } from "bun:test";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { postgresExecution } from "../../scripts/bench/peers/postgres-wire.ts";
import { publishTemplates } from "../../scripts/bench/report/stores/nats.ts";
import { agentLoad } from "../../scripts/bench/rows/agents/load.ts";
import { agentMessages } from "../../scripts/bench/rows/agents/messages.ts";
import {
  contextId as placeholder,
  readTemplates,
  type Templates,
  xaddTemplates,
} from "../../scripts/bench/rows/agents/templates.ts";
import { type Bench, scratchFile } from "../../scripts/bench/run/bench.ts";
import { buildLoad } from "../../scripts/bench/run/build-load.ts";

const lacksGcc = Bun.which("gcc") === null;
const xadd =
  /\*7\r\n\$4\r\nXADD\r\n.+\r\n(.+)\r\n\$1\r\n\*\r\n\$2\r\nid\r\n\$32\r\n(.+)\r\n.+\r\n.+\r\n.+\r\n(.+)\r\n/gy;
const entryId = "$3\r\n1-0\r\n";

let bench: Bench;
let templates: Templates;

beforeAll(async () => {
  const scratch = await mkdtemp(join(tmpdir(), "agent-load-"));
  bench = { scratch, load: lacksGcc ? "" : await buildLoad(scratch) } as Bench;
  templates = await xaddTemplates(bench, agentMessages(64));
});

afterAll(() => rm(bench.scratch, { recursive: true }));

interface Command {
  readonly contextId: string;
  readonly idempotencyKey: string;
  readonly payload: string;
}

/** Listens like a Redis that knows only XADD, and keeps the commands. */
function fakeRedis(
  reply: () => Promise<string> | string,
): Disposable & { port: number; commands: Command[] } {
  const commands: Command[] = [];
  const listener = Bun.listen<string>({
    hostname: "127.0.0.1",
    port: 0,
    socket: {
      open: (socket) => void (socket.data = ""),
      data: (socket, bytes) => {
        socket.data += bytes.toString();
        for (const found of socket.data.matchAll(xadd)) {
          const [whole, contextId = "", idempotencyKey = "", payload = ""] = found;
          commands.push({ contextId, idempotencyKey, payload });
          socket.data = socket.data.slice(whole.length);
          void Promise.resolve(reply()).then((text) => socket.write(text));
        }
      },
    },
  });
  return { port: listener.port, commands, [Symbol.dispose]: () => listener.stop(true) };
}

test("agentMessages() are JSON of 0.3 to 8 KB, with a median of 0.7 and a mean of 1.5", () => {
  const payloads = agentMessages().map(({ payload }) => Buffer.from(payload).toString());
  const sizes = payloads.map(({ length }) => length / 1000).toSorted((a, b) => a - b);
  const mean = sizes.reduce((sum, size) => sum + size) / sizes.length;
  const figures = [sizes[0], sizes[sizes.length / 2], mean, sizes.at(-1)].map((size) => size?.toFixed(1));
  expect(figures).toEqual(["0.3", "0.7", "1.5", "8.2"]);
  const contents = payloads.map((payload) => (JSON.parse(payload) as { content: string }).content);
  expect(new Set(contents).size).toBe(payloads.length);
});

test.skipIf(lacksGcc)(
  "a fill reaches each context once, and a later load draws from the same contexts",
  async () => {
    using redis = fakeRedis(() => entryId);
    const load = { port: redis.port, templates, contexts: 300 };
    const fill = await agentLoad(bench, { ...load, seconds: "each-context" });
    const contextIds = (): Set<string> => new Set(redis.commands.map(({ contextId }) => contextId));
    expect([fill.done, contextIds().size]).toEqual([300, 300]);
    expect(fill.payload_bytes).toBe(redis.commands.reduce((bytes, { payload }) => bytes + payload.length, 0));

    const later = await agentLoad(bench, { ...load, seconds: 0.05, rate: 4000 });
    expect([later.done, redis.commands.length, contextIds().size]).toEqual([200, 500, 300]);
    expect(new Set(redis.commands.map(({ idempotencyKey }) => idempotencyKey)).size).toBe(500);
  },
);

test.skipIf(lacksGcc)("an open loop counts the time that a call waits to be sent", async () => {
  // All 1,000 calls are due in 10 ms, but only 128 can be sent before the stall ends.
  let stall: Promise<string> | undefined;
  using redis = fakeRedis(() => (stall ??= Bun.sleep(200).then(() => entryId)));
  const result = await agentLoad(bench, {
    port: redis.port,
    templates,
    contexts: 1,
    seconds: 0.01,
    rate: 100_000,
  });
  expect(result.done).toBe(1000);
  expect(result.p50_us).toBeGreaterThan(150_000);
});

test.skipIf(lacksGcc)("a refused call ends the load with an error", async () => {
  using redis = fakeRedis(() => "-OOM command not allowed\r\n");
  const load = agentLoad(bench, { port: redis.port, templates, contexts: 1, seconds: 600 });
  await expect(load).rejects.toThrow("refused");
});

const oneCall = {
  contexts: 1,
  seconds: "each-context",
  concurrency: { connections: 1, streams: 1 },
} as const;

/** Sends `greeting` to each connection, and then a reply to every match of `request`. */
function fakeServer(
  greeting: string,
  request: RegExp,
  reply: (found: RegExpExecArray) => string,
): Disposable & { port: number } {
  const listener = Bun.listen<string>({
    hostname: "127.0.0.1",
    port: 0,
    socket: {
      open: (socket) => {
        socket.data = "";
        socket.write(greeting);
      },
      data: (socket, bytes) => {
        socket.data += bytes.toString("latin1");
        for (let found; (found = request.exec(socket.data)) !== null;) {
          socket.data = socket.data.slice(found.index + found[0].length);
          socket.write(reply(found));
        }
      },
    },
  });
  return { port: listener.port, [Symbol.dispose]: () => listener.stop(true) };
}

test.skipIf(lacksGcc)(
  "a nested reply of Redis is one answer, and counts as refused if it is too short",
  async () => {
    const entries = "*2\r\n*1\r\n$4\r\n-\r\n-\r\n*2\r\n:1\r\n$0\r\n\r\n";
    using redis = fakeRedis(() => entries);
    const load = { ...oneCall, port: redis.port, templates, callsEach: 3 };
    expect((await agentLoad(bench, { ...load, answerBytesMin: entries.length })).done).toBe(3);
    await expect(agentLoad(bench, { ...load, answerBytesMin: entries.length + 1 })).rejects.toThrow(
      "refused",
    );
  },
);

test.skipIf(lacksGcc)("an acknowledgement of NATS counts, and an error does not", async () => {
  let body = '{"stream":"entries0","seq":1}';
  using nats = fakeServer(
    "INFO {}\r\n",
    /HPUB \S+ (\S+) /,
    ([, inbox]) => `PING\r\nMSG ${inbox} 1 ${body.length}\r\n${body}\r\n`,
  );
  const load = {
    ...oneCall,
    port: nats.port,
    templates: await publishTemplates(bench, agentMessages(1)),
    callsEach: 3,
  };
  expect((await agentLoad(bench, load)).done).toBe(3);
  body = '{"error":{"code":503}}';
  await expect(agentLoad(bench, load)).rejects.toThrow("refused");
});

test.skipIf(lacksGcc)("a transaction of PostgreSQL counts, and an error does not", async () => {
  const ready = "Z\0\0\0\x05I";
  let outcome = "C\0\0\0\x05Z";
  using postgres = fakeServer(ready + ready, /threads\//, () => outcome + ready);
  const wire = { transport: "postgres", greetingFile: await scratchFile(bench, "hello") } as const;
  const load = {
    ...oneCall,
    port: postgres.port,
    templates: await readTemplates(bench, wire, postgresExecution([placeholder])),
    callsEach: 3,
  };
  expect((await agentLoad(bench, load)).done).toBe(3);
  outcome = "E\0\0\0\x05\0";
  await expect(agentLoad(bench, load)).rejects.toThrow("refused");
});
