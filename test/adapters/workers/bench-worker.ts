/**
 * One turn of the benchmark's row `workers`, under Node. It lies here for the client of JetStream. Prints the seconds that a new
 * consumer takes for all entries.
 *
 * @module
 */

import { setTimeout as sleep } from "node:timers/promises";
import { AckPolicy, jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { createLedgerClient } from "../../../src/client/index.ts";

export interface WorkerTurn {
  readonly system: "ledger" | "jetstream";
  readonly address: string;
  /** The prefix of the contexts, without its slash, and the name of the stream. */
  readonly stream: string;
  readonly entries: number;
  readonly concurrency: number;
  /** 0 for an empty handler. */
  readonly handlerMs: number;
}

/** As many as the ledger's worker handles between two saves. */
const entriesPerAck = 500;
const { system, address, stream, entries, concurrency, handlerMs } = JSON.parse(
  process.argv[2] ?? "",
) as WorkerTurn;
const name = crypto.randomUUID();
let handled = 0;
let beganMs = 0;

function handle(): Promise<void> | undefined {
  if (handled++ === 0) beganMs = performance.now();
  return handlerMs === 0 ? undefined : sleep(handlerMs);
}

async function consumeLedger(): Promise<void> {
  const ledger = createLedgerClient({ url: address });
  await ledger.consume(name, { prefix: `${stream}/`, concurrency, untilCaughtUp: true }, handle);
}

/** With one handler it acknowledges a position, as the ledger's worker does. Several need an acknowledgement for each message. */
async function consumeJetStream(): Promise<void> {
  const connection = await connect({ servers: address });
  const policy = concurrency === 1 ? AckPolicy.All : AckPolicy.Explicit;
  await (
    await jetstreamManager(connection)
  ).consumers.add(stream, { durable_name: name, ack_policy: policy });
  const messages = await (
    await jetstream(connection).consumers.get(stream, name)
  ).consume({ max_messages: 1000 });
  const running = new Set<Promise<unknown>>();
  let freed = (): void => {};
  for await (const message of messages) {
    const handling = handle();
    if (handling !== undefined) {
      const done: Promise<unknown> = handling.then(() => (message.ack(), running.delete(done), freed()));
      running.add(done);
      if (running.size === concurrency) await new Promise<void>((resolve) => (freed = resolve));
    } else if (handled % entriesPerAck === 0) message.ack();
    if (handled === entries) break;
  }
  await Promise.all(running);
  await connection.flush();
  await connection.close();
}

await (system === "ledger" ? consumeLedger() : consumeJetStream());
if (handled !== entries) throw new Error(`${handled} of ${entries} entries were handled`);
process.stdout.write(String((performance.now() - beganMs) / 1000));
