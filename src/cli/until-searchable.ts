/**
 * The wait for the search index and the catalog. The server of the local memory ends with the command, and their work with it.
 *
 * @module
 */

import { notify } from "./notices.ts";
import { BarLine, lineMs, PhaseProgress } from "./progress.ts";
import { isCallError, type Session } from "./session.ts";
import { escapeText } from "./text.ts";

/** A word and a user that nothing has, so that a question about them costs only the catching up. */
const absent = "qzxjvkwqzx";
/** A search reads so few entries itself in less time than the indexer's next round takes. */
const lagMax = 100;
const pollMs = 250;
/** How long the index may stand still. A shared server goes on by itself. */
const patienceMs = { memory: 60_000, server: 5000 };

/** Returns once searches are complete and the catalog has all conversations, or after a notice of why they are not. */
export async function untilSearchable(session: Session, hasAdded: boolean): Promise<void> {
  try {
    const { index, catalog } = await lagsOf(session);
    if (hasAdded || catalog > lagMax) await untilCatalogued(session);
    const gap = hasAdded || index > 0 ? await untilIndexed(session) : undefined;
    if (gap !== undefined) await notify(session, "incomplete", `searches are incomplete: ${escapeText(gap)}`);
  } catch (error) {
    session.signal.throwIfAborted();
    if (!isCallError(error)) throw error;
    const { message } = session.readFailure(error);
    await notify(
      session,
      "incomplete",
      `the entries are stored, but may not be searchable yet: ${escapeText(message)}`,
    );
  }
}

/** A question about all conversations ends with the catalog's build. */
async function untilCatalogued({ client, io, signal }: Session): Promise<void> {
  await using progress = new BarLine(io.stderr);
  const onProgress = (): Promise<void> => progress.draw(() => "reading conversations");
  await client.conversations({ failed: true, limit: 1, onProgress, signal });
}

/** Returns what a search still lacks. */
async function untilIndexed(session: Session): Promise<string | undefined> {
  const { client, io, json, signal } = session;
  await using progress = new PhaseProgress(io.stderr, json);
  const startMs = performance.now();
  let moved = { state: "", atMs: startMs };
  let total = 0;
  for (; ; await Bun.sleep(pollMs)) {
    const { index: lag } = await lagsOf(session);
    const [gap] =
      lag > lagMax
        ? [`${lag} entries are not indexed`]
        : (await client.search(absent, { limit: 1, signal })).gaps;
    if (gap === undefined || (lag === 0 && io.memory !== undefined)) return gap;
    const nowMs = performance.now();
    if (gap !== moved.state) moved = { state: gap, atMs: nowMs };
    if (nowMs - moved.atMs > patienceMs[io.memory === undefined ? "server" : "memory"]) return gap;
    total = Math.max(total, lag);
    if (total > 0 && (io.stderr.isTerminal || nowMs - startMs > lineMs))
      await progress.tell("indexing", total - lag, total);
  }
}

/** A shared server counts as up to date: its metrics need more rights, and others keep appending to it. */
async function lagsOf({
  io,
  url,
  credentials,
  signal,
}: Session): Promise<{ index: number; catalog: number }> {
  const read = async (): Promise<string> =>
    await (await credentials.fetch(`${url}/metrics`, { signal })).text();
  // The process that serves the memory may end during the first attempt.
  const metrics = io.memory === undefined ? "" : await read().catch(read);
  const valueOf = (name: string): number =>
    Number(new RegExp(`^converge_ledger_${name} (\\d+)`, "m").exec(metrics)?.[1] ?? 0);
  return { index: valueOf("search_index_lag_entries"), catalog: valueOf("catalog_lag") };
}
