import { expect, spyOn, test } from "bun:test";
import { ServerErasurePort } from "../../src/answers/erasure/server-port.ts";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { clientTools } from "../cli/client-tools.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";
import { patienceMs, until } from "../support/until.ts";

test(
  "an interrupted command says that some of its plan may be erased",
  async () => {
    await using server = await startInProcessServer(
      new URL("../../src/server/store-writer.ts", import.meta.url),
    );
    await createLedgerClient({ url: server.url }).append("chats/1", "message", {
      role: "user",
      content: "Hi",
    });
    const io = memoryIo();
    let interrupt = (): void => {};
    const onInterrupt = (listener: () => void): (() => void) => {
      interrupt = listener;
      return () => {};
    };
    using _ = spyOn(ServerErasurePort.prototype, "erase").mockImplementation(async function (
      this: ServerErasurePort,
    ) {
      await until("the printed plan", () => io.written.out() !== "");
      interrupt();
      await until("the caller has left", () => this.signal.aborted);
      throw this.signal.reason;
    });
    const command = ["erase", "--conversation", "chats/1", "--url", server.url];
    expect(await runCli(command, { ...io, onInterrupt }, clientTools)).toBe(130);
    expect(io.written.err()).toContain("may be erased already; repeat the command");
  },
  2 * patienceMs,
);
