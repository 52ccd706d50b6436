/** Files that were made once stay valid. Never record a released one again to make this pass. */

import { describe, expect, test } from "bun:test";
import { dataFolder } from "../../scripts/record-release/recording.ts";
import { pageVersion } from "../../src/answers/evidence/page.ts";
import { isDisputed, refusalOf, verifyConversation } from "../../src/answers/evidence/verify.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { versionsSince } from "../released/releases.ts";
import { verify } from "./evidence-data.ts";
import { filesIn, type PinnedFiles, readPinnedFiles } from "./evidence-samples.ts";

const hasher = await loadHasher();
const pins = [
  ...versionsSince("0.4.0").map(
    (version) => [version, `${dataFolder}/${version}/conversations.json.zst`] as const,
  ),
  ["page 2", `${import.meta.dir}/evidence-page-2.json.zst`] as const,
];

/**
 * The files that exit with 3, by the name of their pin. Add one only if its release has misread it, and say so in docs/upgrade.md.
 */
const corrected: Readonly<Record<string, readonly string[]>> = {};

async function expectVerified(pin: string, pinned: PinnedFiles): Promise<void> {
  const refused: string[] = [];
  const disputed: string[] = [];
  for (const { id, name, text } of filesIn(pinned)) {
    const verified = await verifyConversation(text, { keys: [pinned.key], hasher });
    // One recording lacks its subagent.
    if (refusalOf(verified, { acceptIncomplete: id === "stores/claude-python" })) refused.push(name);
    else if (isDisputed(verified)) disputed.push(name);
  }
  expect({ refused, disputed }).toEqual({ refused: [], disputed: [...(corrected[pin] ?? [])] });
}

test.each(pins)("each file of %s is verified", async (pin, path) => {
  const pinned = readPinnedFiles(path);
  await expectVerified(pin, pinned);
  expect(Object.keys(pinned.complete).length).toBeGreaterThan(70);
});

test("each file of the newest page is verified", async () => {
  const pinned = readPinnedFiles(`${import.meta.dir}/evidence-page-${pageVersion}.json.zst`);
  await expectVerified(`page ${pageVersion}`, pinned);
  const files = filesIn(pinned).map(({ text }) => text);
  for (const file of files) expect(file).toContain(`\npage ${pageVersion}\n`);
  expect(files.join()).toMatch(/Only a later input to a model[^]*An example that the application/);
  expect(files.filter((file) => !file.includes("of a later version than 0.5.0"))).toEqual([]);
});

describe("a file of 0.5.0", () => {
  const { key, complete } = readPinnedFiles(`${dataFolder}/0.5.0/conversations.json.zst`);

  test("verifies where today's reader only adds a notice, and the verdict says so", async () => {
    const { code, out } = await verify(
      complete["traced/openai.genai-no-content/shop/chat-7"] ?? "",
      "--key",
      key,
    );
    expect({ code, out }).toEqual({
      code: 0,
      out: expect.stringMatching(/^Verified\. [^]*This version adds to it[^]*The notices: none on the page/),
    });
  });
});

describe("a file of 0.4.0", () => {
  const { key, complete } = readPinnedFiles(`${dataFolder}/0.4.0/conversations.json.zst`);
  const refund = complete["unusual/refund"] ?? "";

  test("verifies", async () => {
    const { code, out } = await verify(refund, "--key", key);
    expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/^Verified\. [^]*says the same/) });
  });

  test("verifies where today's reader disagrees, and the verdict says where", async () => {
    const { code, out } = await verify(complete["stores/langgraph-edited"] ?? "", "--key", key);
    expect({ code, out }).toEqual({
      code: 0,
      out: expect.stringMatching(/^Verified\. [^]*reads the same records differently/),
    });
    expect(out).toMatch(/^- Message \d of the page: .*remark none on the page, “rewritten” in this version/m);
  });

  test.each([1, 2, 3])("is refused with another amount if it claims page %d", async (version) => {
    const edited = refund.replace("240 EUR", "940 EUR").replace(/^page 1$/m, `page ${version}`);
    const { code, out } = await verify(edited, "--key", key);
    expect({ code, out }).toEqual({
      code: 1,
      out: expect.stringMatching(/^The file's page differs[^]*240 EUR/),
    });
  });

  test("is refused with a reading, which a browser might show", async () => {
    const block = '<script type="text/plain" id="reading">\n940 EUR\n</script>\n';
    expect((await verify(refund.replace("<script", `${block}<script`), "--key", key)).code).toBe(1);
  });
});
