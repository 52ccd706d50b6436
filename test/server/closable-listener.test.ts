import { expect, test } from "bun:test";
import type { Listener } from "../../src/api/rpc/listeners.ts";
import { ClosableListener } from "../../src/server/listening.ts";
import { until } from "../support/until.ts";

test("ClosableListener refuses connections while it is closed, and calls that it has go on", async () => {
  const waiting = Promise.withResolvers<void>();
  let waits = 0;
  const start = async (port: number): Promise<Listener> => {
    const server = Bun.serve({
      hostname: "127.0.0.1",
      port,
      async fetch(request) {
        if (request.url.endsWith("/waits")) {
          waits += 1;
          await waiting.promise;
        }
        return new Response("answered");
      },
    });
    const stop = async (graceMs: number): Promise<void> => await server.stop(graceMs === 0);
    return { port: server.port ?? 0, crashed: new Promise(() => {}), stop };
  };
  const listener = await ClosableListener.start(start, 0);
  const ask = async (path: string): Promise<string> =>
    await (await fetch(`http://127.0.0.1:${listener.port}${path}`, { keepalive: false })).text();
  const early = ask("/waits");
  await until("the call is there", () => waits === 1);

  listener.close();
  await expect(ask("/")).rejects.toThrow();
  listener.reopen();
  await until("it answers again", async () => (await ask("/")) === "answered");
  waiting.resolve();
  expect(await early).toBe("answered");
  await listener.stop(0);
  await expect(ask("/")).rejects.toThrow();
});
