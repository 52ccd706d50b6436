import type { Consumer } from "../../gen/converge/ledger/v1/consumer_pb.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { escapeText, row, textOrDash, timeText } from "../text.ts";

const grammar = {
  description: "list the saved positions of workers with their lags, or reset or delete one",
  arguments: [
    ["[ACTION]", "what to do", { choices: ["ls", "reset", "rm"], default: "ls" }],
    ["[NAME]", "reset, rm: the consumer"],
  ],
  options: { "--to <POSITION>": "reset: start, now, or a cursor" },
  examples: `
Examples:
  converge-ledger consumers
  converge-ledger consumers reset billing/worker --to start
  converge-ledger consumers rm billing/worker

A consumer is the saved position of a worker, such as "tail 'orders/*' --consumer NAME". Stop its workers before reset or rm: their
next save would undo it.

Text columns, separated by tabs: name, contexts, key, entries that wait (with + if there may be more), age of the first of them, time
of the last save.`,
} as const satisfies Grammar;

/** `consumers [ls|reset|rm]`. */
export const consumersCommand = serverCommand(grammar, async (session, action, name, { to }) => {
  if (to !== undefined && action !== "reset") throw new UsageError("--to goes with reset only");
  if (action === "ls") {
    if (name !== undefined) throw new UsageError("ls takes no name");
    return await list(session);
  }
  if (name === undefined) throw new UsageError(`${action} needs the name of a consumer`);
  if (action === "rm") return await remove(session, name);
  if (to === undefined || to === "")
    throw new UsageError("reset needs --to start, --to now, or --to with a cursor");
  await reset(session, name, to === "start" ? "" : to);
});

async function list(session: Session): Promise<void> {
  const { client, signal } = session;
  let isEmpty = true;
  for await (const consumer of client.consumers.list({ signal })) {
    isEmpty = false;
    await printConsumer(session, consumer);
  }
  if (isEmpty) await notify(session, "empty", "there are no consumers");
}

async function reset(session: Session, name: string, cursor: string): Promise<void> {
  const { client, signal } = session;
  const { prefix, key } = await client.consumers.get(name, { signal });
  try {
    await client.consumers.save(name, { prefix, key, cursor }, { signal });
  } catch (error) {
    if (session.readFailure(error).field !== "cursor") throw error;
    throw new UsageError(
      `--to names no cursor of ${escapeText(prefix)}*; use --to start, --to now, or a cursor that a watch has sent`,
    );
  }
  await printConsumer(session, await client.consumers.get(name, { signal }));
}

async function remove(session: Session, name: string): Promise<void> {
  const { client, signal } = session;
  // A misspelt name fails here.
  const consumer = await client.consumers.get(name, { signal });
  await client.consumers.delete(name, { signal });
  await printConsumer(session, consumer);
}

async function printConsumer({ io, json, schemas }: Session, consumer: Consumer): Promise<void> {
  await io.stdout.write(json ? schemas.consumerJsonLine(consumer) : consumerLine(consumer));
}

function consumerLine({ name, prefix, key, lag, savedAtNs }: Consumer): string {
  const waiting =
    lag === undefined
      ? ["-", "-"]
      : [`${lag.entries}${lag.lowerBound ? "+" : ""}`, `${Math.round(lag.seconds)}s`];
  return row([escapeText(name), `${escapeText(prefix)}*`, textOrDash(key), ...waiting, timeText(savedAtNs)]);
}
