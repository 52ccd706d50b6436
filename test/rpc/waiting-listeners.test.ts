import { expect, test } from "bun:test";
import { startWaitingHttp } from "../../src/api/rpc/waiting-listeners.ts";

test.each([
  ["/readyz", "[-]database waits\n"],
  ["/readyz?verbose", '"ready":false'],
])("a waiting server answers %s for a Host that fits in no URL", async (path, text) => {
  const listener = startWaitingHttp({
    host: "127.0.0.1",
    port: 0,
    tls: undefined,
    isHostAllowed: () => true,
    corsOrigins: [],
    check: () => ({ name: "database", ok: false, detail: "waits" }),
  });
  await using _ = { [Symbol.asyncDispose]: () => listener.stop(0) };
  const response = await fetch(`http://127.0.0.1:${listener.port}${path}`, { headers: { host: "a:99999" } });
  expect([response.status, await response.text()]).toEqual([503, expect.stringContaining(text)]);
});
