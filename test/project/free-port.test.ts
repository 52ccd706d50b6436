import { expect, test } from "bun:test";
import { claimPort, freePort } from "../support/free-port.ts";
import { lines } from "../support/lines.ts";
import { startServerProcess } from "../support/server-process.ts";

test("neither the system nor freePort() gives out the ports of a killed server", async () => {
  await using server = await startServerProcess();
  await server.kill();
  for (const port of [server.httpPort, server.grpcPort]) {
    expect(port).toBeLessThan(32_768);
    expect(await claimPort(port)).toBe(false);
  }
});

test("a port from freePort() can be listened on, and is not given out again", async () => {
  const port = await freePort();
  expect(await claimPort(port)).toBe(false);
  using server = Bun.listen({ hostname: "127.0.0.1", port, socket: { data() {} } });
  expect(server.port).toBe(port);
});

test("a port is not given out while the process that got it lives, or while something listens on it", async () => {
  const script = `
    import { freePort } from ${JSON.stringify(import.meta.resolve("../support/free-port.ts"))};
    console.log(String(await freePort()));
    await Bun.stdin.text();
  `;
  await using other = Bun.spawn([process.execPath, "-e", script], { stdin: "pipe" });
  const port = Number((await lines(other.stdout).next()).value);
  expect(await claimPort(port)).toBe(false);
  using _ = Bun.listen({ hostname: "127.0.0.1", port, socket: { data() {} } });
  // The claim does not keep its process alive.
  await other.stdin.end();
  expect(await other.exited).toBe(0);
  expect(await claimPort(port)).toBe(false);
});
