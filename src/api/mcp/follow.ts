import { readFailure, type WatchItem } from "../../client/index.ts";
import { scan, type Search } from "./scan.ts";
import { type Call, wrongArgument } from "./tool.ts";

/** Returns the entries after a sequence, or after the newest, as soon as there are any; none if `waitMs` pass first. */
export async function follow(call: Call, search: Search, waitMs: number): Promise<object> {
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), waitMs);
  const waiting = { ...call, signal: AbortSignal.any([call.signal, call.stopping, late.signal]) };
  try {
    let after = search.after ?? (await newestSequence(call, search.context));
    for (;;) {
      const { entries: found, through, end } = await scan(call, { ...search, after });
      const entries = found.map(({ shown }) => shown);
      after = through ?? after;
      const answer = { entries, next: { ...search, after } };
      if (entries.length > 0 || end !== "complete") return answer;
      const change = await nextChange(waiting, search, after);
      if (change === undefined)
        return { ...answer, note: "Nothing new yet. Call again with next to keep waiting." };
      if (change.kind === "reset")
        return {
          entries,
          next: { ...search, after: Number(change.sequence) },
          note: "Later entries were replaced, as by a restore. Call again with next.",
        };
    }
  } finally {
    clearTimeout(timer);
  }
}

async function newestSequence({ client, signal }: Call, context: string): Promise<number> {
  try {
    return Number((await client.describe(context, { signal })).latestSequence);
  } catch (error) {
    if (readFailure(error).code === "NOT_FOUND") return 0;
    throw error;
  }
}

async function nextChange(
  { client, signal }: Call,
  { context, key = "" }: Search,
  after: number,
): Promise<WatchItem | undefined> {
  try {
    for await (const item of client.watch(context, { key, after: BigInt(after), signal }))
      if (item.kind === "entry" || item.kind === "reset") return item;
  } catch (error) {
    if (readFailure(error).reason === "SEQUENCE_ABOVE_HEAD")
      throw wrongArgument(
        "after",
        `is ${after}, above the newest entry`,
        "leave it out to wait for new entries",
      );
    if (!signal.aborted) throw error;
  }
  return undefined;
}
