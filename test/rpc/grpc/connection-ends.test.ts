import { expect, spyOn, test } from "bun:test";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { keepaliveMs } from "../../../src/api/http2/keepalive.ts";
import {
  DATA,
  END,
  GOAWAY,
  HEADERS,
  headers,
  opening,
  parse,
  raw,
  type RawFrame,
} from "../../http2/raw-frames.ts";
import { holdTimers } from "../../support/held-timers.ts";
import { type InProcessServer, startInProcessServer } from "../../support/in-process-server.ts";
import { frame } from "../../support/ledger-listeners.ts";
import { scrape } from "../../support/scrape.ts";
import { until } from "../../support/until.ts";

const workerUrl = new URL("../../../src/server/store-writer.ts", import.meta.url);

/** A client that reads, and answers nothing. */
async function silentClient({
  server,
}: InProcessServer): Promise<{ socket: Socket; frames: () => RawFrame[] }> {
  const socket = connect(server.grpcPort, "127.0.0.1").on("error", () => {});
  const received: Buffer[] = [];
  socket.on("data", (bytes: Buffer) => received.push(bytes)).write(opening);
  await once(socket, "data");
  return { socket, frames: () => parse(Buffer.concat(received)) };
}

test("a client that answers no ping is cut, counted and logged", async () => {
  await using running = await startInProcessServer(workerUrl);
  using intervals = spyOn(globalThis, "setInterval");
  const { socket } = await silentClient(running);
  const check = intervals.mock.calls.find(([, ms]) => ms === keepaliveMs)?.[0] as () => void;
  check();
  check();
  await until("the cut", () => socket.destroyed);
  expect((await scrape(running.url)).sum("converge_ledger_connections_cut_total")).toBe(1);
  expect(running.logged).toContain("a connection of a client was cut");
});

test.each([
  ["/converge.context.v1.ContextService/Watch", END],
  ["/converge.ledger.v1.LedgerService/AppendStream", 0],
])("a stream that was on its way at a stop does not hold the stop up: %s", async (path, flags) => {
  await using running = await startInProcessServer(workerUrl, { drainMs: "600000" });
  const { socket, frames } = await silentClient(running);
  // The second for calls on their way lasts until this one has arrived.
  using timers = holdTimers(1000);
  const stopped = running.server.stop();
  await until("the first GOAWAY", () => frames().some(({ type }) => type === GOAWAY));
  const fields = {
    ":method": "POST",
    ":scheme": "http",
    ":authority": "localhost",
    ":path": path,
    "content-type": "application/grpc",
  };
  const contextId = Buffer.from("\n\x01c");
  socket.write(Buffer.concat([headers(1, Object.entries(fields)), raw(DATA, flags, 1, frame(contextId))]));
  const trailers = (): RawFrame | undefined =>
    frames().find((one) => one.type === HEADERS && (one.flags & END) !== 0);
  await until("the end of the stream", () => trailers() !== undefined);
  expect(trailers()?.payload.toString("latin1")).toMatch(/grpc-status.14/s);
  timers.release();
  socket.destroy();
  await stopped;
});
