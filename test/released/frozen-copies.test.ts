/**
 * A frozen copy uses today's libraries and runtime, and takes entries and readings in today's shapes. `verify` rarely needs it, so
 * here it gets every file of its release.
 */

import { expect, test } from "bun:test";
import { dataFolder } from "../../scripts/record-release/recording.ts";
import { lastRelease } from "../../scripts/test-released/last-release.ts";
import { pageOf } from "../../src/answers/evidence/page.ts";
import { frozenReleases, isReadBy, isReleasedPage } from "../../src/answers/evidence/releases.ts";
import { listedIn } from "../conversations/evidence-forgery.ts";
import { filesIn, readPinnedFiles } from "../conversations/evidence-samples.ts";
import { versionsSince } from "./releases.ts";

test("each release has a frozen copy", () => {
  // The next release has its data before it has a commit to freeze.
  const released = versionsSince("0.5.0").filter(
    (version) => Bun.semver.order(version, lastRelease.version) <= 0,
  );
  expect(
    frozenReleases.map(({ version }) => version),
    "see docs/internals/releasing.md",
  ).toEqual(released);
});

test.each([...frozenReleases])("frozen code reads and draws each file of $version", async (release) => {
  const pinned = readPinnedFiles(`${dataFolder}/${release.version}/conversations.json.zst`);
  const pages = new Set<number>();
  for (const { name, text } of filesIn(pinned)) {
    const { file, proven } = await listedIn(text, pinned.key);
    pages.add(file.version);
    expect(await isReadBy(release, proven), `the reading of ${name}`).toBe(true);
    expect(await isReleasedPage(file, proven), `the page of ${name}`).toBe(true);
    // Otherwise the release would refuse the new files that have this version of the page.
    expect(pageOf(proven, file.version), `today's page of ${name}`).toBe(file.page);
  }
  expect(pages).toEqual(new Set(release.pages));
});
