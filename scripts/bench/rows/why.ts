import { createClient } from "@connectrpc/connect";
import { ledgerTransport } from "../../../src/client/transport.ts";
import type { Cause } from "../../../src/core/causes.ts";
import { LedgerService } from "../../../src/gen/converge/ledger/v1/ledger_pb.ts";
import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { waitForIndex } from "../measure/search-index.ts";
import { median } from "../measure/statistics.ts";
import { type Ledger, startDefaultLedger } from "../peers/ledger.ts";
import { type Row, scratchDirectory } from "../run/bench.ts";
import { updateLogOfLogs } from "./agents/ledger-state.ts";
import { Corpus, type Message } from "./search/corpus.ts";
import { InterleavedFill } from "./search/fill.ts";

const entriesEach = 100;
/** The small ledger has every hundredth context of the large one. */
const smallStep = 100;
const agentsMax = 10;
const wordsEach = 8;
const walksPerTurn = 5;
/** The fact is the first entry of the first agent's context, and the action its last. */
const fact = 1n;
const action = BigInt(entriesEach);

/** A walk along causes must not cost more in a larger ledger. One along effects asks every segment of the index. */
export const why: Row = {
  name: "why",
  needs: [],
  run: async (bench): Promise<readonly Line[]> => {
    await using data = await scratchDirectory(bench, "why");
    const length = Math.round(bench.agentContexts / 10);
    const largeIds = Array.from({ length }, (_, index) => `threads/${Bun.MD5.hash(String(index), "hex")}`);
    const smallIds = largeIds.filter((_, index) => index % smallStep === 0);
    const agents = smallIds.slice(0, agentsMax);
    const start = async (name: string, contextIds: readonly string[]): Promise<Ledger> => {
      await fill(`${data.path}/${name}`, contextIds, agents);
      return await startDefaultLedger(bench, `${data.path}/${name}`);
    };
    await using small = await start("small", smallIds);
    await using large = await start("large", largeIds);
    for (const [ledger, ids] of [
      [small, smallIds],
      [large, largeIds],
    ] as const) {
      await waitForIndex(ledger, ids.length * entriesEach);
      await updateLogOfLogs(ledger);
    }
    const entries = 2 + (entriesEach - 2) * agents.length;
    const lines: Line[] = [];
    for (const effects of [false, true]) {
      const walk = { contextId: agents[0] ?? "", sequence: effects ? fact : action, effects, limit: entries };
      const { ours, theirs, ratio } = await alternate(
        bench.rounds,
        () => walkMs(large, walk),
        () => walkMs(small, walk),
      );
      const [among, amongFew] = [largeIds, smallIds].map((ids) =>
        (ids.length * entriesEach).toLocaleString("en"),
      );
      lines.push({
        what: `why${effects ? " --effects" : ""} over ${entries} of ${among} entries`,
        ours: { value: ours, unit: "ms" },
        against: { name: `of ${amongFew} entries`, value: theirs, unit: "ms" },
        ...(effects
          ? { note: `${ratio.toFixed(2)}x` }
          : { bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 1.3, aim: 1.1 } }),
      });
    }
    return lines;
  },
};

/**
 * Fills contexts in turns. In each turn every agent's entry names two of the turn before. Of the first turn they name only the
 * fact, and in the last one only the action has causes: all of the turn before.
 */
async function fill(
  directory: string,
  contextIds: readonly string[],
  agents: readonly string[],
): Promise<void> {
  await using store = await InterleavedFill.open(directory, contextIds);
  const corpus = new Corpus();
  let before: readonly Cause[] = [];
  for (let turn = 1; turn <= entriesEach; turn++) {
    const causesOf = (at: number): readonly Cause[] => {
      if (turn === entriesEach) return at === 0 ? before : [];
      return before.filter((_, other) => other === at % before.length || other === (at + 1) % before.length);
    };
    const causes = new Map(agents.map((contextId, at) => [contextId, causesOf(at)]));
    const added = await store.add(
      contextIds.map(() => shortened(corpus.message())),
      causes,
    );
    before = added.filter(({ contextId }) => causes.has(contextId)).slice(0, turn === 1 ? 1 : agents.length);
  }
}

/** Short texts keep the indexing of the large ledger within minutes. */
function shortened(message: Message): Message {
  return { ...message, content: message.content.split(" ", wordsEach).join(" ") };
}

/** Throws unless each walk finds all entries of the graph. */
async function walkMs(
  { url }: Ledger,
  request: {
    readonly contextId: string;
    readonly sequence: bigint;
    readonly effects: boolean;
    readonly limit: number;
  },
): Promise<number> {
  const service = createClient(LedgerService, ledgerTransport({ url }));
  const times: number[] = [];
  for (let walk = 0; walk < walksPerTurn; walk++) {
    const beganMs = performance.now();
    const { entries, gaps } = await service.walkCauses(request);
    times.push(performance.now() - beganMs);
    if (entries.length !== request.limit || gaps.length > 0)
      throw new Error(`the walk found ${entries.length} of ${request.limit} entries: ${gaps.join("; ")}`);
  }
  return median(times);
}
