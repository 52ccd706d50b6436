import { median } from "../../measure/statistics.ts";
import { concurrentAppends, graphTurns, type Pairs } from "../../rows/python.ts";
import type { Bench } from "../../run/bench.ts";
import type { Recorder } from "../recorder.ts";

export async function measurePythonAppends(bench: Bench, recorder: Recorder): Promise<void> {
  for (const [ours, theirs] of (await concurrentAppends(bench)).pairs) {
    recorder.add("ledger", { pythonRate: ours });
    recorder.add("redisAsyncio", { pythonRate: theirs });
  }
}

/** Each round runs a new thread of each graph. */
export async function measureLangGraph(bench: Bench, recorder: Recorder): Promise<void> {
  const medianOf = (pairs: Pairs, side: 0 | 1): number => median(pairs.map((pair) => pair[side]));
  for (let round = 0; round < bench.rounds; round++) {
    const counter = await graphTurns(bench, "count");
    const chat = await graphTurns(bench, "chat");
    recorder.add("ledger", {
      counterTurn: medianOf(counter.pairs, 0),
      chatTurn: medianOf(chat.pairs, 0),
      chatDisk: chat.ourMb,
    });
    recorder.add("postgresSaver", {
      counterTurn: medianOf(counter.pairs, 1),
      chatTurn: medianOf(chat.pairs, 1),
      chatDisk: chat.theirMb,
    });
  }
}
