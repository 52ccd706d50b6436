import { type ChatLoad, exportedBatchesOf } from "./load.ts";
import { protobufRequestOf } from "./protobuf.ts";

export interface Trace {
  readonly contextId: string;
  readonly spans: number;
}

export interface Exported {
  readonly requests: readonly Uint8Array<ArrayBuffer>[];
  readonly spans: number;
  readonly traces: readonly Trace[];
}

interface Workload {
  /** Other chats, a third as many, during which the server compiles its code. */
  readonly warmUp: Exported;
  readonly measured: Exported;
}

export function workloadOf(load: ChatLoad): Workload {
  const warmUp = { ...load, firstChat: load.firstChat + load.chats, chats: Math.ceil(load.chats / 3) };
  return { warmUp: exported(warmUp), measured: exported(load) };
}

function exported(load: ChatLoad): Exported {
  const batches = [...exportedBatchesOf(load)];
  const spans = batches.flat();
  const byContext = Map.groupBy(spans, (span) => `otel/traces/${String(span["traceId"])}`);
  return {
    requests: batches.map(protobufRequestOf),
    spans: spans.length,
    traces: Array.from(byContext, ([contextId, { length }]) => ({ contextId, spans: length })),
  };
}
