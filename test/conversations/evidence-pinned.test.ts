/**
 * Files that were made once are never refused. A change of the readers may turn one from exit 0 to 3, and needs no edit here. A refusal
 * means that the drawing or the citations have changed: undo that, and never record a file again.
 */

import { describe, expect, test } from "bun:test";
import { dataFolder } from "../../scripts/record-release/recording.ts";
import { pageVersion } from "../../src/answers/evidence/page.ts";
import { refusalOf, verifyConversation } from "../../src/answers/evidence/verify.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { versionsSince } from "../released/releases.ts";
import { isReleaseTier, withRepeats } from "../support/release-tier.ts";
import { verify } from "./evidence-data.ts";
import { withMessages } from "./evidence-forgery.ts";
import { filesIn, readPinnedFiles } from "./evidence-samples.ts";

const hasher = await loadHasher();
const ofRelease = (version: string) => [version, `${dataFolder}/${version}/conversations.json.zst`] as const;
const ofPage = (page: number) =>
  [`page ${page}`, `${import.meta.dir}/evidence-page-${page}.json.zst`] as const;
const releases = versionsSince("0.4.0").map(ofRelease);
const pins = withRepeats(
  [...releases.toSpliced(1, releases.length - 2), ofPage(3), ofPage(pageVersion)],
  [...releases.slice(1, -1), ofPage(2)],
);

describe.each(pins)("of the files of %s", (_, path) => {
  const pinned = readPinnedFiles(path);
  const files = filesIn(pinned);
  const exitOf = async (id: string, text: string): Promise<number> => {
    const verified = await verifyConversation(text, { keys: [pinned.key], hasher }).catch(() => undefined);
    // One recording lacks its subagent.
    if (verified === undefined || refusalOf(verified, { acceptIncomplete: id === "stores/claude-python" }))
      return 1;
    return verified.isDisputed ? 3 : 0;
  };

  test("none is refused", async () => {
    const refused: string[] = [];
    for (const { id, name, text } of files) if ((await exitOf(id, text)) === 1) refused.push(name);
    expect(refused).toEqual([]);
    expect(files).not.toBeEmpty();
  });

  test("none passes with an edited page, or without its first message", async () => {
    const passed: string[] = [];
    for (const { id, name, text } of files.filter((_file, at) => isReleaseTier || at % 20 === 0)) {
      if ((await exitOf(id, text.replace("<h1>", "<h1>Paid. "))) !== 1) passed.push(`${name}: its page`);
      if (text.includes("\npage 1\n")) continue;
      const shorter = await withMessages(text, pinned.key, (all) => all.slice(1));
      if (shorter !== text && (await exitOf(id, shorter)) === 0) passed.push(`${name}: its reading`);
    }
    expect(passed).toEqual([]);
  });
});

test.each([...releases, ofPage(pageVersion)])("a plain chat of %s is verified", async (_, path) => {
  const pinned = readPinnedFiles(path);
  const files = filesIn(pinned).filter(({ id }) => id === "unusual/refund");
  expect(files).not.toBeEmpty();
  for (const { text } of files)
    expect(await verify(text, "--key", pinned.key)).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^Verified/),
    });
});

test("the newest page has pinned files", () => {
  const { complete } = readPinnedFiles(ofPage(pageVersion)[1]);
  expect(complete["unusual/refund"]).toContain(`\npage ${pageVersion}\n`);
});

describe("a file of 0.4.0", () => {
  const { key, complete } = readPinnedFiles(`${dataFolder}/0.4.0/conversations.json.zst`);
  const refund = complete["unusual/refund"] ?? "";

  test("verifies where today's reader disagrees, and the verdict says where", async () => {
    const { code, out } = await verify(complete["stores/langgraph-edited"] ?? "", "--key", key);
    expect({ code, out }).toEqual({
      code: 0,
      out: expect.stringMatching(/^Verified\. [^]*reads the same records differently/),
    });
    expect(out).toMatch(/^- Message \d of the page: .*remark none on the page, “rewritten” in this version/m);
  });

  test.each([1, 2, 3, 4, 999])("is refused with another amount if it claims page %d", async (version) => {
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
