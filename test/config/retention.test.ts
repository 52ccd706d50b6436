import { expect, test } from "bun:test";
import { resolveConfig } from "../../src/system/config.ts";
import { parseIdleRetention, parseRetention } from "../../src/core/retention.ts";
import { RuleWarnings } from "../../src/answers/retention/rule-warnings.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { silentLog } from "../support/silent-log.ts";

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
  ["retainConversations", "otel/shop/=1d", "the pattern ends with /"],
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

test.each([
  [["otel/shop/*=30d"], [], "only the pointers"],
  [["team-a/otel/shop/*=30d", "otel/traces/*=30d"], [], "only the pointers"],
  [["otel/*=30d", "otel/traces/*=forever"], [], "only the pointers"],
  [["otel/shop/*=30d", "otel/traces/*=30d"], [], ""],
  [["otel/*=30d", "otel/shop=1d", "hotel/rooms/*=1d", "otel/shop/*=forever"], [], ""],
  [["*=7d"], ["langgraph/*=90d"], "would keep"],
  [["*=90d"], ["langgraph/*=7d"], ""],
])("--retain-idle %j with --retain-conversations %j warns: %j", (idle, whole, expected) => {
  const warnings: string[] = [];
  const contexts = idle.flatMap((text) => parseIdleRetention(text) ?? []);
  const conversations = whole.flatMap((text) => parseRetention(text) ?? []);
  const log = { ...silentLog, warn: (message: string) => void warnings.push(message) };
  new RuleWarnings({ contexts, conversations }, log).checkPatterns();
  expect(warnings).toEqual(expected === "" ? [] : [expect.stringContaining(expected)]);
});
