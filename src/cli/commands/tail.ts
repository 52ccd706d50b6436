import type { LedgerClient } from "../../client/ledger-client.ts";
import type { WatchAllItem } from "../../client/watch-all.ts";
import type { WatchItem } from "../../client/watch.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { type Grammar, type OptionsOf, serverCommand } from "../command.ts";
import { latestSequence, noContextsText, notify, sayWhyEmpty } from "../notices.ts";
import { count } from "../options.ts";
import { exactOption } from "../patterns.ts";
import { entryOptions, EntryPrinter, printRange } from "../print.ts";
import type { Session } from "../session.ts";
import { tailConsumer } from "../tail-consumer.ts";

const grammar = {
  description: "print the last entries of a context, or of many, and follow with -f",
  arguments: [["<CTX>", "the context, or 'PREFIX*' for all whose ids begin with PREFIX"]],
  options: {
    "-n, --limit <N>": { help: "how many of the last entries", parse: count, default: 10 },
    "-f, --follow": "wait for new entries and print them",
    "--consumer <NAME>": {
      help: "continue after the entries that were printed under this name",
      conflicts: ["limit", "exact"],
    },
    ...exactOption,
    ...entryOptions,
  },
  examples: `
Examples:
  converge-ledger tail demo
  converge-ledger tail demo -f
  converge-ledger tail demo -n 0 -f --key facts --json
  converge-ledger tail 'agents/*' -f
  converge-ledger tail 'agents/*' -f --consumer audit/log

'PREFIX*', in quotes, means every context whose id begins with PREFIX, and with -f also those that are created later. Each line then
begins with its context. If there is a context whose own id is 'PREFIX*', it means that one; before it has entries, add --exact.

With -f it continues until Ctrl-C, across restarts of the server, without gaps or duplicates. If the server restarts with another
history, as after a restore from an older copy, it says so on standard error and prints everything after the last common entry.

With --consumer it prints the entries after the position that the ledger keeps under that name, at first all, and moves the position.
After a crash the last entries may be printed again.`,
} as const satisfies Grammar;

export type TailOptions = OptionsOf<typeof grammar>;

/** `tail CTX`: prints the last entries of one context, or of all that begin alike, and follows. */
export const tailCommand = serverCommand(grammar, async (session, context, options) => {
  if (options.consumer !== undefined) return await tailConsumer(session, options.consumer, context, options);
  const mayBePrefix = context.endsWith("*") && options.exact !== true;
  // Ids may end with a star: scripts that name such a context get it.
  const isPrefix = mayBePrefix && (await latestSequence(session, context)) === 0n;
  if (!isPrefix) return await tailEntries(session, context, options);
  const { listedPrefix } = await import("../../client/context-pattern.ts");
  // The text before the last star may end with stars too, as in `agents/**`.
  await tailContexts(session, await listedPrefix(session, context.slice(0, -1)), options);
});

/** Prints the last entries, and with `follow` those to come. */
async function tailEntries(session: Session, contextId: string, options: TailOptions): Promise<void> {
  const { client, signal } = session;
  const { limit, key = "" } = options;
  const printer = new EntryPrinter(session, options);
  const { after, entries } =
    limit > 0
      ? await findLastEntries(client, contextId, { key, limit, signal })
      : { after: await latestSequence(session, contextId), entries: [] };
  if (entries?.length === 0 && (limit > 0 || after === 0n)) await sayWhyEmpty(session, { contextId, key });
  if (options.follow) {
    await follow(session, printer, client.watch(contextId, { key, after, signal }));
  } else if (entries === undefined) {
    await printRange(session, { contextId, key, after, limit }, options);
  } else {
    for (const entry of entries) await printer.print(entry);
    await printer.flush();
  }
}

/** Prints entries as they come: in large writes while catching up, then each at once. */
async function follow(
  session: Session,
  printer: EntryPrinter,
  items: AsyncIterable<WatchItem>,
): Promise<void> {
  let live = false;
  for await (const item of items) {
    switch (item.kind) {
      case "entry":
        await printer.print(item.entry);
        break;
      case "caught-up":
        live = true;
        break;
      case "gap":
        await printer.flush();
        await notify(session, "gap", `entries before ${item.nextSequence} are not available any more`);
        break;
      case "reset":
        await printer.tellReset(item.sequence);
        break;
    }
    if (live) await printer.flush();
  }
}

/** Payload bytes that are held until the first entry is known; what is more is read again, in order. */
const heldBytesMax = 16 * 1024 * 1024;

interface LastEntries {
  /** Exclusive: the last `limit` entries follow it. */
  readonly after: bigint;
  /** The entries in order; undefined if they are too large to be held at once. */
  readonly entries: readonly Entry[] | undefined;
}

/** Finds the last `limit` entries of a context, or of a key in it. */
async function findLastEntries(
  client: LedgerClient,
  contextId: string,
  { key, limit, signal }: { readonly key: string; readonly limit: number; readonly signal: AbortSignal },
): Promise<LastEntries> {
  let held: Entry[] | undefined = [];
  let bytes = 0;
  let count = 0;
  let first = 1n;
  for await (const entry of client.get(contextId, { key, limit, signal, newestFirst: true })) {
    bytes += entry.payload.length;
    if (bytes > heldBytesMax) held = undefined;
    held?.push(entry);
    count += 1;
    first = entry.sequence;
  }
  // Whoever asked for more than there is wants everything from the beginning.
  return { after: count < limit ? 0n : first - 1n, entries: held?.toReversed() };
}

/** Prints the last entries of all contexts below a prefix, and with `follow` those to come. */
async function tailContexts(session: Session, prefix: string, options: TailOptions): Promise<void> {
  const { client, signal } = session;
  const { key = "", limit } = options;
  const printer = new EntryPrinter(session, options);
  // It begins before the last entries are read, so that nothing is missed in between.
  const items = options.follow ? client.watchAll({ prefix, key, after: "now", signal }) : undefined;
  const early = items === undefined ? [] : await untilCaughtUp(items);
  const { findLastOfContexts } = await import("../last-of-contexts.ts");
  const { last, hasContexts } = await findLastOfContexts(client, { prefix, key, limit, signal });
  if (!hasContexts) await notify(session, "empty", noContextsText(prefix));
  for (const { contextId, entry } of last) await printer.print(entry, contextId);
  await printer.flush();
  if (items === undefined) return;
  // The watch may bring entries that are printed already.
  const through = new Map(last.map(({ contextId, entry }) => [contextId, entry.sequence]));
  const print = async (item: WatchAllItem): Promise<void> => {
    if (item.kind === "reset") through.delete(item.contextId);
    if (item.kind !== "entry") return await printer.tellOfWatch(item);
    if (item.entry.sequence <= (through.get(item.contextId) ?? 0n)) return;
    await printer.print(item.entry, item.contextId);
    await printer.flush();
  };
  for (const item of early) await print(item);
  for await (const item of items) await print(item);
}

/** Returns what comes before it is known where the watch begins. */
async function untilCaughtUp(items: AsyncGenerator<WatchAllItem, never>): Promise<WatchAllItem[]> {
  const early: WatchAllItem[] = [];
  for (;;) {
    const { value } = await items.next();
    if (value.kind === "caught-up") return early;
    early.push(value);
  }
}
