import { expect, test } from "bun:test";
import { resolveConfig } from "../../src/config.ts";
import { startInProcessServer } from "../support/in-process-server.ts";

test.each([
  ["retainIdle", "a/**=1d", "the pattern has ** in a wrong place"],
  ["retain", "a/*/**=1d", "only --retain-idle takes"],
  ["retainIdle", "a/*/b=1d", "the pattern has text after a *"],
  ["retainIdle", "a/=1d", "the pattern ends with /"],
  ["retainIdle", "=1d", "the pattern is missing"],
  ["retainIdle", "a\u0001b=1d", "remove control characters"],
  ["retainIdle", "a/*=0s", "the age is too short"],
  ["retain", "a/*=1000000d", "the age is too long"],
  ["retainIdle", "a/*/**=30", "the age is no duration"],
  ["retain", "a/*", "the age is missing"],
])("the refusal of %s %j names the wrong part", (name, rule, remedy) => {
  expect(() => resolveConfig("server", { flags: { [name]: [rule] }, env: {} })).toThrow(remedy);
});

test("a server warns of each rule that would erase its own contexts", async () => {
  const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
  await using server = await startInProcessServer(workerUrl, {
    retain: ["*=1d", "converge-ledger/access=1d", "converge-ledger/usage/*=forever"],
    retainIdle: ["converge-ledger/*=1d"],
  });
  expect(server.logged.filter((message) => message.includes("never erased"))).toHaveLength(2);
});
