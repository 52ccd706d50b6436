import { expect, test } from "bun:test";
import { writeFileSync } from "node:fs";
import { createLedgerClient } from "../../src/client/index.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startServerProcess } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

test(
  "a node uses the gossip key that was written to its file, and keeps it if the file is damaged",
  async () => {
    using directory = temporaryDirectory();
    const file = `${directory.path}/gossip.key`;
    const write = (byte: number): void =>
      writeFileSync(file, Buffer.alloc(32, byte).toString("base64"), { mode: 0o600 });
    const flags = ["--gossip", "127.0.0.1:0", "--gossip-key-file", file];
    write(1);
    await using first = await startServerProcess({ flags });
    write(2);
    await until("it was read", () => first.stderr().includes("gossip keys have changed"));
    const seed = /gossip +(\S+)/.exec(first.stdout())?.[1] ?? "";
    await using second = await startServerProcess({ flags: [...flags, "--join", seed] });
    writeFileSync(file, "no key");
    await until("it is reported", async () =>
      (await (await fetch(`${first.url}/readyz`)).text()).includes("[!]gossip-keys"),
    );
    expect((await createLedgerClient({ url: second.url }).append("c", "k", "p")).durability?.copies).toBe(2);
  },
  4 * patienceMs,
);
