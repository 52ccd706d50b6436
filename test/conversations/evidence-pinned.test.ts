/** Files that were made once stay valid. Never record a released one again to make this pass. */

import { describe, expect, test } from "bun:test";
import { dataFolder } from "../../scripts/record-release/recording.ts";
import { pageVersion } from "../../src/answers/evidence/page.ts";
import { refusalOf, verifyConversation } from "../../src/answers/evidence/verify.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { versionsSince } from "../released/releases.ts";
import { verify } from "./evidence-data.ts";
import { readPinnedFiles } from "./evidence-samples.ts";

const hasher = await loadHasher();
const pins = [
  ...versionsSince("0.4.0").map(
    (version) => [version, `${dataFolder}/${version}/conversations.json.zst`] as const,
  ),
  ["page 2", `${import.meta.dir}/evidence-page-2.json.zst`] as const,
];

test.each(pins)("each file of %s has the page that its evidence gives", async (_, path) => {
  const { key, complete, extracts = {} } = readPinnedFiles(path);
  const refused: string[] = [];
  for (const [id, file] of [...Object.entries(complete), ...Object.entries(extracts)]) {
    const verified = await verifyConversation(file, { keys: [key], hasher });
    // One recording lacks its subagent.
    if (refusalOf(verified, { acceptIncomplete: id === "stores/claude-python" })) refused.push(id);
  }
  expect(refused).toEqual([]);
  expect(Object.keys(complete).length).toBeGreaterThan(70);
});

test("each file of the newest page has the page that its evidence gives", async () => {
  const {
    key,
    complete,
    extracts = {},
  } = readPinnedFiles(`${import.meta.dir}/evidence-page-${pageVersion}.json.zst`);
  const files = [...Object.values(complete), ...Object.values(extracts)];
  for (const file of files)
    expect(await verifyConversation(file, { keys: [key], hasher })).toMatchObject({
      page: "same",
      version: pageVersion,
    });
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
