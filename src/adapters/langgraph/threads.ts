import type { LedgerClient } from "../../client/index.ts";

/** Checkpoints whose metadata the server cannot read, such as msgpack and split values. */
const unreadable = {
  "meta.id": { ">=": "" },
  "json.metadata.source": { "!=": ["input", "loop", "update", "fork"] },
};
/** A list with a limit may end within so many threads, and then needs no count of all. */
const listedFirst = 16;

/** Yields at least the contexts that have a checkpoint with this metadata, in the order of their ids. */
export async function* threadContexts(
  ledger: LedgerClient,
  prefix: string,
  filter: object,
): AsyncGenerator<string> {
  const fields = Object.entries(filter)
    .filter(
      ([name, value]) => /^\w+$/.test(name) && (typeof value === "string" || Number.isSafeInteger(value)),
    )
    .map(([name, value]) => [`json.metadata.${name}`, String(value)] as const);
  const contextsWith = async (where: typeof unreadable | Record<string, string>): Promise<string[]> =>
    (await ledger.count({ prefix, where, groupBy: ["context"] })).groups.map(
      ({ group }) => group["context"] ?? "",
    );
  const matching = async (): Promise<Set<string>> =>
    new Set([...(await contextsWith(unreadable)), ...(await contextsWith(Object.fromEntries(fields)))]);
  let count = 0;
  for await (const { contextId } of ledger.list({ prefix })) {
    yield contextId;
    count += 1;
    // If the count fails, as beside a silent node, the list goes on.
    const found = count === listedFirst && fields.length > 0 && (await matching().catch(() => undefined));
    if (found) return yield* [...found].filter((each) => each > contextId).sort();
  }
}
