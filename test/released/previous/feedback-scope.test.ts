// Release 0.5.0 meets a token with the scope `feedback`, titles, and feedback by the id of a message.
import { describe, expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { stop } from "../../../scripts/record-release/release.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { clientOf, outcome } from "../../access/guarded-server.ts";
import { entriesWith } from "../../conversations/erasing.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { until } from "../../support/until.ts";
import { beforeLabels } from "./before-labels.ts";
import { current } from "./releases.ts";

const { release: previous, isLacking, needs } = beforeLabels;

describe.skipIf(isLacking)(`${previous.version} on a ledger of this checkout ${needs}`, () => {
  test("lets a reviewer's token read and write nothing, and the next upgrade gives it feedback again", async () => {
    using folder = temporaryDirectory();
    const [data, flags] = [`${folder.path}/data`, ["--auth", "always"]];
    await using first = await current.serve(data, flags);
    await until("the first token", () => Bun.file(`${data}/admin.token`).size > 0);
    const admin = clientOf(first, readFileSync(`${data}/admin.token`, "utf8").trim());
    await admin.append("chats/1", "message", { role: "assistant", content: "Hello." });
    const { token } = await admin.access.issue("reviewer", ["read:*", "feedback:*"]);
    await stop(first);

    await using old = await previous.serve(data, flags);
    const reviewer = clientOf(old, token);
    expect(await reviewer.last("chats/1")).toHaveLength(1);
    expect(await outcome(reviewer.append("chats/1/@feedback", "k", "v"))).toBe("SCOPE_MISSING");
    await stop(old);

    await using upgraded = await current.serve(data, flags);
    expect(await outcome(clientOf(upgraded, token).addFeedback("chats/1", { thumb: "up" }))).toBe("OK");
  });

  test("passes over a title, erases it with its user, and puts no thumb by id on another message", async () => {
    using folder = temporaryDirectory();
    const data = `${folder.path}/data`;
    await using first = await current.serve(data, []);
    const writer = createLedgerClient({ url: first.url });
    await writer.append("chats/1", "message", { id: "q", role: "user", content: "Hi.", user_id: "7" });
    await writer.append("chats/1", "message", { id: "a", role: "assistant", content: "Hello." });
    await writer.setTitle("chats/1", "Quokkaword");
    await writer.addFeedback("chats/1", { thumb: "up", messageId: "a" });
    await stop(first);

    await using old = await previous.serve(data, []);
    const client = createLedgerClient({ url: old.url });
    expect(await client.conversation("chats/1")).toMatchObject({
      turns: 1,
      problem: "",
      generalFeedback: [],
      messages: [{ feedback: [] }, { feedback: [{ thumb: "up" }] }],
    });
    expect(await client.setTitle("chats/1", "Other").catch(String)).toContain("version 0.5.0 or older");
    expect(await client.addFeedback("chats/1", { thumb: "down", messageId: "q" }).catch(String)).toContain(
      '"messageId" needs a server newer than 0.5.0',
    );
    await previous.run(["erase", "--user", "7", "--yes"], old);
    expect(await entriesWith(client, "Quokkaword")).toBe(0);
  });
});
