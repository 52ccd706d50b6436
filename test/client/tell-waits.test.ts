import { expect, test } from "bun:test";
import { Code, ConnectError } from "@connectrpc/connect";
import { readFailure } from "../../src/client/failure.ts";
import { tellWaits } from "../../src/client/tell-waits.ts";

const away = readFailure(new ConnectError("no ledger answers", Code.Unavailable));
const busy = { ...away, reason: "OVERLOADED" };

test.each([
  ["a short restart", [0, 100, 1900], 0],
  ["two short restarts", [0, 1900, 60_000, 61_900], 0],
  ["a server that stays away", [0, 1000, 2000, 3000, 60_000, 61_000, 63_000], 1],
])("of %s is told as often as it helps", (_, times, count) => {
  const told: string[] = [];
  let nowMs = 0;
  const onRetry = tellWaits(
    (message) => told.push(message),
    () => nowMs,
  );
  for (nowMs of times) {
    onRetry(busy);
    onRetry(away);
  }
  expect(told).toEqual(Array.from({ length: count }, () => "converge-ledger waits: no ledger answers"));
});

test("an answer that breaks off is told as a lost connection", () => {
  const told: string[] = [];
  let nowMs = 0;
  const onRetry = tellWaits(
    (message) => told.push(message),
    () => nowMs,
  );
  for (nowMs of [0, 2000]) onRetry(readFailure(ConnectError.from(new TypeError("terminated"))));
  expect(told).toEqual(["converge-ledger waits: the connection to the ledger was lost (terminated)"]);
});
