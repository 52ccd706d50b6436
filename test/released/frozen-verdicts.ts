import { expect } from "bun:test";
import { dataFolder } from "../../scripts/record-release/recording.ts";
import { capture, type RunOptions } from "../../scripts/steps/run.ts";
import { readPinnedFiles } from "../conversations/evidence-samples.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

/** Checks that a built or installed program finds the frozen copy of 0.4.0, by a verdict that needs it. */
export async function expectFrozenVerdicts(
  command: readonly string[],
  options: RunOptions = {},
): Promise<void> {
  using folder = temporaryDirectory();
  const path = `${folder.path}/evidence.html`;
  const { key, complete } = readPinnedFiles(`${dataFolder}/0.4.0/conversations.json.zst`);
  await Bun.write(path, complete["stores/langgraph-edited"] ?? "");
  expect(await capture([...command, "verify", path, "--key", key], options)).toMatchObject({
    exitCode: 0,
    out: expect.stringContaining("version 0.4.0 drew it"),
  });
}
