import { indexPageBytes, waitForIndex } from "../../measure/search-index.ts";
import { Fts5 } from "../../peers/fts5.ts";
import { startDefaultLedger, startLedger } from "../../peers/ledger.ts";
import { updateLogOfLogs } from "../../rows/agents/ledger-state.ts";
import { Corpus } from "../../rows/search/corpus.ts";
import { InterleavedFill } from "../../rows/search/fill.ts";
import {
  checkSameHits,
  hitsWanted,
  ledgerAnswerer,
  type Question,
  Turns,
} from "../../rows/search/questions.ts";
import { type Bench, scratchDirectory } from "../../run/bench.ts";
import type { Recorder } from "../recorder.ts";

/** Questions over all contexts and in one, and the speed and size of the index, against FTS5. */
export async function measureSearch(bench: Bench, recorder: Recorder): Promise<void> {
  const { searchContexts, searchEntries } = recorder.report.sizes;
  await using scratch = await scratchDirectory(bench, "search");
  const data = `${scratch.path}/ledger`;
  const contextIds = Array.from(
    { length: searchContexts },
    (_, index) => `threads/${Bun.MD5.hash(String(index), "hex")}`,
  );
  const corpus = new Corpus();
  using fts5 = new Fts5(scratch.path);
  const texts: string[] = [];
  {
    await using fill = await InterleavedFill.open(data, contextIds);
    while (texts.length < searchEntries) {
      const messages = contextIds.map(() => corpus.message());
      await fill.add(messages);
      for (const { role, id, content } of messages) texts.push(`${role} ${id} ${content}`);
    }
  }
  const beganMs = performance.now();
  fts5.add(texts);
  const fts5Ms = performance.now() - beganMs;
  {
    // Writing the log of logs would slow the indexing.
    await using withoutIndex = await startLedger(bench, data);
    await updateLogOfLogs(withoutIndex);
  }
  await using ledger = await startDefaultLedger(bench, data);
  const indexRate = searchEntries / (await waitForIndex(ledger, searchEntries));
  recorder.add("ledger", { indexRate, indexBytes: indexPageBytes(data) / searchEntries });
  recorder.add("fts5", {
    indexRate: (1000 * searchEntries) / fts5Ms,
    indexBytes: fts5.bytes / searchEntries,
  });

  const turns = (ids: readonly string[]): readonly (readonly Question[])[] =>
    Array.from({ length: bench.rounds + 1 }, () =>
      Array.from({ length: Math.ceil(10 * bench.agentSeconds) }, (_, index) => ({
        words: corpus.question(),
        contextId: ids[index % ids.length],
      })),
    );
  const overAll = turns([]);
  const ours = new Turns(overAll, ledgerAnswerer(ledger));
  const theirs = new Turns(overAll, ({ words }) => fts5.search(words, hitsWanted));
  const inOneContext = new Turns(turns(contextIds), ledgerAnswerer(ledger));
  const rounds = [];
  for (let round = 0; round <= bench.rounds; round++)
    rounds.push([await ours.nextP50Ms(), await theirs.nextP50Ms(), await inOneContext.nextP50Ms()] as const);
  checkSameHits(ours, theirs);
  // The first round is the warm-up.
  for (const [searchAll, fts5All, searchOne] of rounds.slice(1)) {
    recorder.add("ledger", { searchAll, searchOne });
    recorder.add("fts5", { searchAll: fts5All });
  }
}
