/** A person who is known by several ids asks for a copy and for deletion, and another person's chat mentions them. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { join } from "node:path";
import { createLedgerClient } from "../../src/client/index.ts";
import { send } from "../console/recorded-traces.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { copyOf } from "./copying.ts";
import { cli, turnOf } from "./erasing.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {});
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

const address = "buyer@example.org";
const chats: [id: string, user: string | undefined, content: string][] = [
  ["desk/own", address, "Hello"],
  ["desk/capitals", "Buyer@example.org", "Hello"],
  ["desk/guest", undefined, `I am ${address}, or spare@example.org`],
];
for (const [id, user, content] of chats)
  await client.append(id, "message", { role: "user", content, ...(user && { user_id: user }) });
await send(url, turnOf({ trace: "gift", conversation: "gift", word: address, user: "neighbour" }));
const owners =
  "  user Buyer@example.org: desk/capitals\n  no user: desk/guest\n  user neighbour: otel/shop/gift\n";

async function exported(...flags: string[]): ReturnType<typeof cli> {
  using folder = temporaryDirectory();
  return await cli(url, ["export", ...flags, join(folder.path, "copy")]);
}

test.each([
  ["erase", "--user", address],
  ["erase", "--conversation", "desk/own"],
  ["erase", "--prefix", "desk/"],
  ["export", "--user", address],
  ["export", "--prefix", "desk/"],
])("%s refuses a second %s, which would replace the first", async (command, flag, value) => {
  const flags = [flag, "first", flag, value, ...(flag === "--prefix" ? ["--user", address] : [])];
  const { code, err } = await (command === "export" ? exported(...flags) : cli(url, [command, ...flags]));
  expect(code).toBe(2);
  expect(err).toContain(`${flag} takes one value, but has "first" and "${value}"`);
  expect((await copyOf(client, address)).report.conversations).toBe(1);
});

test("an export names the chats that it lacks although they have the id, and their users", async () => {
  const { code, err } = await exported("--user", address);
  expect(code).toBe(0);
  expect(err).toContain(`only mention ${address} are not copied:\n${owners}read each`);
  expect((await exported("--user", "neighbour")).err).toBe("");
});

test("an export of an address that is nobody's id names the chats that have it", async () => {
  const { code, err } = await exported("--user", "spare@example.org");
  expect(code).toBe(1);
  expect(err).toContain("  no user: desk/guest\n");
});

test("an erasure says whose chats mention the person, also for a trace", async () => {
  const { err } = await cli(url, ["erase", "--user", address, "--dry-run"]);
  expect(err).toContain(`their conversations, by user:\n${owners}`);
  expect(err).toContain("another person would lose their whole chat");
});

test("an erasure on a terminal recalls the backups, unless it erases nothing", async () => {
  await client.append("desk/leaving", "message", { role: "user", content: "Bye", user_id: "leaver" });
  const erase = async (...flags: string[]): Promise<string> =>
    (await cli(url, ["erase", "--yes", "--user", ...flags], { isTerminal: true })).err;
  expect(await erase("leaver", "--dry-run")).not.toContain("backup");
  expect(await erase("stranger")).not.toContain("backup");
  expect(await erase("leaver")).toContain("earlier backups still have this data");
});

test("a copy has the further columns of the person's imported rows, and none of other people's", async () => {
  using folder = temporaryDirectory();
  const file = join(folder.path, "tickets.csv");
  const rows = [
    "Ticket ID,Customer ID,Sender,Body,Full Name,Phone,API Key,Cost,System Message",
    "T-1,c7,Customer,Where is my parcel?,ownname,555 0101,secretword,0.4711,ruleword",
    "T-1,c7,Agent,On its way.,staffname,555 0900,,,",
    "T-1,c8,Customer,Mine is late too.,othername,555 0808,,,",
    "T-1,c7,Customer,Call my new number.,ownname,555 0102,,,",
  ];
  await Bun.write(file, rows.join("\n"));
  expect((await cli(url, ["import", file, "--merge"])).code).toBe(0);
  const { files } = await copyOf(client, "c7");
  const text = files.text("conversations/0001-t-1-group-chat.txt");
  expect(text).toMatch(/Where is my parcel\?[^]*Full Name: ownname\n {4}Phone: 555 0101[^]*Phone: 555 0102/);
  expect(text.match(/ownname/g)).toHaveLength(1);
  expect(text).not.toContain("plain");
  expect(files.text(".json")).toContain("Phone: 555 0101");
  expect(files.text()).not.toMatch(/staffname|555 0900|othername|555 0808|c8|secretword|ruleword|0\.4711/);
  expect(files.text("README.txt")).toContain("How to read a conversation");
});
