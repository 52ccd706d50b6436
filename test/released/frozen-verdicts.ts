import { expect } from "bun:test";
import { dataFolder } from "../../scripts/record-release/recording.ts";
import { capture, type RunOptions } from "../../scripts/steps/run.ts";
import { readPinnedFiles } from "../conversations/evidence-samples.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

/** Checks that a built or installed program finds its frozen copies, by verdicts that need them. */
export async function expectFrozenVerdicts(
  command: readonly string[],
  options: RunOptions = {},
): Promise<void> {
  using folder = temporaryDirectory();
  const path = `${folder.path}/evidence.html`;
  for (const { version, id, inserted = "", exitCode, says } of [
    { version: "0.4.0", id: "stores/langgraph-edited", exitCode: 0, says: "version 0.4.0 drew it" },
    { version: "0.5.0", id: "stores/plain-ui-messages", exitCode: 0, says: "version 0.5.0 reads" },
    // Every copy for its page is asked before a file is refused.
    { version: "0.6.0", id: "unusual/refund", inserted: "Paid. ", exitCode: 1, says: "It was edited" },
  ]) {
    const { key, complete } = readPinnedFiles(`${dataFolder}/${version}/conversations.json.zst`);
    await Bun.write(path, complete[id]?.replace("<h1>", `<h1>${inserted}`) ?? "");
    expect(await capture([...command, "verify", path, "--key", key], options)).toMatchObject({
      exitCode,
      out: expect.stringContaining(says),
    });
  }
}
