import { expect, spyOn, test } from "bun:test";
import { startListeners } from "../support/ledger-listeners.ts";

const connect = (service: string, type: string): [string, RequestInit] => [
  `/converge.${service}`,
  { method: "POST", headers: { "content-type": type }, body: type === "application/json" ? "{}" : "" },
];

test.each<[string, RequestInit, boolean]>([
  ["/v1/contexts/a/entries", {}, true],
  ["/v1/entries", {}, true],
  ["/v1/count", {}, true],
  ["/v1/latest", {}, true],
  ["/v1/conversations", {}, true],
  ["/v1/conversation-counts", {}, true],
  ["/v1/conversations/a", {}, true],
  ["/v1/conversations", { method: "DELETE" }, true],
  ["/v1/conversations/a", { method: "DELETE" }, true],
  ["/v1/inputs/a", {}, true],
  ["/v1/export", {}, true],
  ["/v1/senders", {}, true],
  ["/v1/usage", {}, true],
  ["/v1/usage", { headers: { origin: "https://app.example" } }, true],
  ["/v1/contexts", {}, false],
  [...connect("context.v1.ContextService/Get", "application/proto"), true],
  [...connect("context.v1.ContextService/Get", "application/json"), true],
  [...connect("ledger.v1.ConversationService/ListConversations", "application/proto"), true],
  [...connect("ledger.v1.UsageService/GetUsageReport", "application/proto"), true],
  [...connect("context.v1.ContextService/Append", "application/proto"), false],
])("%s with %j outlasts the idle timeout: %p", async (path, init, runsLong) => {
  using serve = spyOn(Bun, "serve");
  await using server = await startListeners({ corsOrigins: ["https://app.example"] });
  const runtime = serve.mock.results.at(-1)?.value as Bun.Server<undefined>;
  const timeouts: number[] = [];
  Object.defineProperty(runtime, "timeout", {
    value: (_: Request, seconds: number) => timeouts.push(seconds),
  });

  await (await fetch(`http://127.0.0.1:${server.httpPort}${path}`, init)).bytes();
  expect(timeouts.includes(0)).toBe(runsLong);
});
