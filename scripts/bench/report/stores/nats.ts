import { connectNats, natsStreams, startNats } from "../../peers/nats.ts";
import { manyCallers } from "../../rows/agents/load.ts";
import type { AgentMessage } from "../../rows/agents/messages.ts";
import { contextId, idempotencyKey, saveMessages, type Templates } from "../../rows/agents/templates.ts";
import type { Bench } from "../../run/bench.ts";
import { liveContext, type LiveWriter, type Store } from "./store.ts";

/** The placeholder of native/nats-transport.c. */
const replySubject = "r.@@@@.@@@@";

export async function startNatsStore(bench: Bench): Promise<Store> {
  const nats = await startNats(bench);
  return {
    pid: nats.pid,
    port: nats.port,
    settings: `\`sync_interval: always\`. One subject per context, spread over ${natsStreams} file streams; \`Nats-Msg-Id\` is the idempotency key.`,
    concurrencies: [manyCallers],
    appends: (messages) => publishTemplates(bench, messages),
    storedEntries: async () => (await nats.totals()).messages,
    diskBytes: async () => (await nats.totals()).bytes,
    follow: (onEntry) => follow(nats.port, onEntry),
    [Symbol.asyncDispose]: async () => await nats[Symbol.asyncDispose](),
  };
}

export function publishTemplates(bench: Bench, messages: readonly AgentMessage[]): Promise<Templates> {
  return saveMessages(bench, { transport: "nats" }, messages, ({ key, payload }) => {
    const headers = `NATS/1.0\r\nNats-Msg-Id: ${idempotencyKey}\r\nKey: ${key}\r\n\r\n`;
    const line = `HPUB append.${contextId} ${replySubject} ${headers.length} ${headers.length + payload.length}`;
    return Buffer.concat([Buffer.from(`${line}\r\n${headers}`), payload, Buffer.from("\r\n")]);
  });
}

/** Every stream gets a push consumer, because the server picks the stream of a subject. */
async function follow(port: number, onEntry: () => void): Promise<LiveWriter> {
  using stack = new DisposableStack();
  const [writer, reader] = [stack.use(connectNats(port)), stack.use(connectNats(port))];
  const subject = `deliver.${crypto.randomUUID()}`;
  reader.subscribe(subject, onEntry);
  for (let index = 0; index < natsStreams; index++) {
    const config = {
      deliver_subject: subject,
      deliver_policy: "new",
      ack_policy: "none",
      mem_storage: true,
      filter_subject: `stored.${index}.${liveContext}`,
    };
    const consumer = { stream_name: `entries${index}`, config };
    await reader.request(`$JS.API.CONSUMER.CREATE.${consumer.stream_name}`, JSON.stringify(consumer));
  }
  const connections = stack.move();
  return {
    append: (payload) => writer.request(`append.${liveContext}`, payload),
    [Symbol.asyncDispose]: () => Promise.resolve(connections.dispose()),
  };
}
