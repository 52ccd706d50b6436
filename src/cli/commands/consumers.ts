import { parseShareName } from "../../core/context-share.ts";
import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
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
  options: {
    "--to <POSITION>":
      "reset: start, now, a time such as 2h, a cursor, or CTX@SEQ to pass the first waiting entry",
    "--prefix <PREFIX>": "reset: create the consumer, for the contexts 'PREFIX*'",
    "--key <KEY>": "reset, with --prefix: only for entries with this key",
  },
  examples: `
Examples:
  converge-ledger consumers
  converge-ledger consumers reset billing/worker --to start
  converge-ledger consumers reset billing/worker --to orders/7@1
  converge-ledger consumers reset mail/worker --to now --prefix 'orders/*' --key placed
  converge-ledger consumers rm billing/worker

A consumer is the saved position of a worker, such as "tail 'orders/*' --consumer NAME". A running worker continues from a reset, and
ends after rm. The name of a consumer whose workers have shares means all of these.

Text columns, separated by tabs: name, contexts, key, entries that wait (with + if there may be more), age of the first of them, time
of the last save, first entry that waits.`,
} as const satisfies Grammar;

const positionAdvice = "--to start, --to now, or --to with a time, a cursor or CTX@SEQ";

/** `consumers [ls|reset|rm]`. */
export const consumersCommand = serverCommand(grammar, async (session, action, name, options) => {
  const { to, prefix, key } = options;
  if ((to ?? prefix ?? key) !== undefined && action !== "reset")
    throw new UsageError("--to, --prefix and --key go with reset only");
  if (key !== undefined && prefix === undefined) throw new UsageError("--key needs --prefix");
  if (action === "ls") {
    if (name !== undefined) throw new UsageError("ls takes no name");
    return await list(session);
  }
  if (name === undefined) throw new UsageError(`${action} needs the name of a consumer`);
  if (action === "rm") return await remove(session, name);
  if (to === undefined || to === "") throw new UsageError(`reset needs ${positionAdvice}`);
  const entries = prefix === undefined ? undefined : { prefix: prefix.replace(/\*$/, ""), key: key ?? "" };
  await reset(session, name, to === "start" ? "" : to, entries);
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

async function reset(
  session: Session,
  name: string,
  cursor: string,
  entries: Pick<Consumer, "prefix" | "key"> | undefined,
): Promise<void> {
  const { client, signal } = session;
  const { prefix, key } =
    entries ?? (await membersOf(session, name, "to create it, add --prefix 'PREFIX*'"))[0];
  try {
    await client.consumers.save(name, { prefix, key, cursor }, { signal });
  } catch (error) {
    if (session.readFailure(error).field !== "cursor" || cursor.includes("@")) throw error;
    throw new UsageError(`--to names no position in ${escapeText(prefix)}*; use ${positionAdvice}`);
  }
  for (const consumer of await membersOf(session, name)) await printConsumer(session, consumer);
}

async function remove(session: Session, name: string): Promise<void> {
  // A misspelt name fails here.
  const members = await membersOf(session, name);
  await session.client.consumers.delete(name, { signal: session.signal });
  for (const consumer of members) await printConsumer(session, consumer);
}

/** Returns the consumer of a name, or else those of its shares. Throws NOT_FOUND if there is none. */
async function membersOf(
  session: Session,
  name: string,
  remedy = "list the consumers",
): Promise<[Consumer, ...Consumer[]]> {
  const { client, signal } = session;
  try {
    return [await client.consumers.get(name, { signal })];
  } catch (error) {
    if (session.readFailure(error).reason !== "CONSUMER_NOT_FOUND") throw error;
  }
  const all = await Array.fromAsync(client.consumers.list({ signal }));
  const [first, ...others] = all.filter((each) => parseShareName(each.name).name === name);
  if (first !== undefined) return [first, ...others];
  throw refused("CONSUMER_NOT_FOUND", `there is no consumer ${quote(name)}`, {
    field: "name",
    value: name,
    remedy,
  });
}

async function printConsumer({ io, json, schemas }: Session, consumer: Consumer): Promise<void> {
  await io.stdout.write(json ? schemas.consumerJsonLine(consumer) : consumerLine(consumer));
}

function consumerLine({ name, prefix, key, lag, savedAtNs }: Consumer): string {
  const waiting =
    lag === undefined
      ? ["-", "-"]
      : [`${lag.entries}${lag.lowerBound ? "+" : ""}`, `${Math.round(lag.seconds)}s`];
  return row([
    escapeText(name),
    `${escapeText(prefix)}*`,
    textOrDash(key),
    ...waiting,
    timeText(savedAtNs),
    textOrDash(lag?.first ?? ""),
  ]);
}
