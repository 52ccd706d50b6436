/**
 * The Worker's side of `engine-worker.ts`.
 *
 * @module
 */

import type { IndexEngine, ReadRows } from "./engine-port.ts";
import { Channel, type ChannelMessage } from "./engine-worker-channel.ts";

declare const self: Worker;

/** Answers the thread that started this Worker with the methods of one engine. */
export function serveEngine(createEngine: (readRows: ReadRows) => IndexEngine): void {
  const channel = new Channel({
    post: (message, transfer) => self.postMessage(message, transfer),
    serve: (method, args) =>
      Reflect.apply(engine[method as keyof IndexEngine], engine, args) as Promise<unknown>,
    // The engine caches single rows.
    copiesResults: true,
  });
  const engine: IndexEngine = createEngine(
    (index, rows) => channel.call("readRows", [index, rows]) as ReturnType<ReadRows>,
  );
  self.onmessage = ({ data }: MessageEvent<ChannelMessage>) => channel.receive(data);
}
