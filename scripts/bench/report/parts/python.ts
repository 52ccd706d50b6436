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

/** Each round runs a new thread of the counter. The chat takes much longer, and runs once. */
export async function measureLangGraph(bench: Bench, recorder: Recorder): Promise<void> {
  const medianOf = (pairs: Pairs, side: 0 | 1): number => median(pairs.map((pair) => pair[side]));
  for (let round = 0; round < bench.rounds; round++) {
    const { pairs } = await graphTurns(bench, "count");
    recorder.add("ledger", { counterTurn: medianOf(pairs, 0) });
    recorder.add("postgresSaver", { counterTurn: medianOf(pairs, 1) });
  }
  const chat = await graphTurns(bench, "chat");
  recorder.add("ledger", { chatTurn: medianOf(chat.pairs, 0), chatDisk: chat.ourMb });
  recorder.add("postgresSaver", { chatTurn: medianOf(chat.pairs, 1), chatDisk: chat.theirMb });
}
