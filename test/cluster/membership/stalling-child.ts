/**
 * Runs a gossip driver whose machine sets a timer again and again, and writes each input as a line of JSON. Stops its
 * own process after the first tick at which a stream is open. Ends with its standard input.
 *
 * @module
 */

import { writeSync } from "node:fs";
import type { Effect, Input } from "../../../src/cluster/swim/machine.ts";
import { begunDriver } from "./begun-driver.ts";

const tickMs = 300;

function write(line: object): void {
  writeSync(1, `${JSON.stringify(line)}\n`);
}

let phase: "no stream" | "stream open" | "has stopped" = "no stream";

function stop(): void {
  write({ kind: "stopping" });
  process.kill(process.pid, "SIGSTOP");
}

function handle(input: Input, nowMs: number): readonly Effect[] {
  write({ kind: input.kind, nowMs, ...(input.kind === "stalled" ? { forMs: input.forMs } : {}) });
  if (phase === "no stream" && input.kind === "stream-opened") phase = "stream open";
  if (phase === "stream open" && input.kind === "timer") {
    phase = "has stopped";
    setImmediate(stop);
  }
  const isTick = input.kind === "start" || input.kind === "timer";
  return isTick ? [{ kind: "set-timer", timer: { kind: "probe", id: 0, token: 0 }, afterMs: tickMs }] : [];
}

const driver = await begunDriver({
  gossip: { host: "127.0.0.1", port: 0 },
  advertise: undefined,
  streamTimeoutMs: 1000,
  createMachine: () => ({ handle }),
  onMember: () => undefined,
  onNotice: () => undefined,
  onUserMessage: () => undefined,
});
write({ kind: "listening", port: driver.bound.port });
process.stdin.on("end", () => {
  write({ kind: "ending", stalls: driver.counters.stalls });
  void driver.stop();
});
process.stdin.resume();
