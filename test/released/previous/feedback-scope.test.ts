// The previous release meets a token with the scope `feedback`.
import { describe, expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { stop } from "../../../scripts/record-release/release.ts";
import { clientOf, outcome } from "../../access/guarded-server.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { until } from "../../support/until.ts";
import { current, lacksPrevious, needsPrevious, previous } from "./releases.ts";

describe.skipIf(lacksPrevious)(`${previous.version} on a ledger of this checkout ${needsPrevious}`, () => {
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
});
