/**
 * The Worker's side of `engine-worker.ts`.
 *
 * @module
 */

import type { ReadRows } from "./engine-port.ts";
import { Channel, type ChannelMessage } from "./engine-worker-channel.ts";

declare const self: Worker;

/** Answers the thread that started this Worker with the methods of one object, such as an engine. */
export function serveEngine(createEngine: (readRows: ReadRows) => object | Promise<object>): void {
  const channel = new Channel({
    post: (message, transfer) => self.postMessage(message, transfer),
    serve: async (method, args) => Reflect.apply(Reflect.get(await engine, method), await engine, args),
    // The engine caches single rows.
    copiesResults: true,
  });
  const engine: object | Promise<object> = createEngine(
    (index, rows) => channel.call("readRows", [index, rows]) as ReturnType<ReadRows>,
  );
  self.onmessage = ({ data }: MessageEvent<ChannelMessage>) => channel.receive(data);
}
