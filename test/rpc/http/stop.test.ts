import { expect, spyOn, test } from "bun:test";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { startInProcessServer } from "../../support/in-process-server.ts";

const workerUrl = new URL("../../../src/server/store-writer.ts", import.meta.url);

async function connected(port: number): Promise<Socket> {
  const socket = connect(port, "127.0.0.1");
  await once(socket, "connect");
  return socket;
}

test.skipIf(process.platform !== "linux")(
  "a stop refuses new connections, and answers requests on their way over old and unused ones (needs Linux)",
  async () => {
    await using running = await startInProcessServer(workerUrl);
    const port = running.server.httpPort;
    const used = await connected(port);
    used.write("GET /healthz HTTP/1.1\r\nhost: localhost\r\n\r\n");
    await once(used, "data");
    const unused = await connected(port);

    // The time for requests on their way lasts until the test ends it.
    const [farewellBegun, farewellOver] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    using sleep = spyOn(Bun, "sleep").mockImplementation(() => {
      farewellBegun.resolve();
      return farewellOver.promise;
    });
    const stopped = running.server.stop();
    await Promise.race([farewellBegun.promise, stopped]);
    try {
      expect(sleep).toHaveBeenCalledTimes(1);
      expect(await connected(port).catch((error: unknown) => error)).toMatchObject({ code: "ECONNREFUSED" });
      for (const socket of [used, unused]) {
        socket.write(
          "POST /v1/contexts/c/entries?key=k HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: 2\r\n\r\n{}",
        );
        expect(await text(socket)).toMatch(/^HTTP\/1.1 20[01] .*connection: close/is);
      }
    } finally {
      farewellOver.resolve();
    }
  },
);
