import { projectRoot } from "../../scripts/steps/project.ts";
import { assert } from "../../src/core/assert.ts";
import { codeBlocks } from "../docs/code-blocks.ts";

/** Returns the code block of the manual's page on chats that contains `marker`. */
export async function manualExample(marker: string): Promise<string> {
  const page = await Bun.file(`${projectRoot}/docs/guide/chat.md`).text();
  const block = codeBlocks(page).find(({ text }) => text.includes(marker));
  assert(block !== undefined, `the page has an example with ${marker}`);
  return block.text;
}
