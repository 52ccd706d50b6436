import { describe, expect, test } from "bun:test";
import { readFileSync, statSync } from "node:fs";
import * as fc from "fast-check";
import { tarGzipArchive } from "../../scripts/release/tar.ts";
import { type ArchiveMember, inFolder, textMember } from "../../scripts/steps/archive-member.ts";
import { outputOf } from "../../scripts/steps/run.ts";
import { zipArchive } from "../../scripts/steps/zip.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

const modified = new Date("2024-05-06T07:08:09Z");

/** Sizes around tar's blocks, and paths around the limits of its two fields. */
const members: readonly ArchiveMember[] = [
  ...[0, 1, 511, 512, 513, 70_000].map((size) => ({
    path: `sizes/${size}`,
    bytes: Uint8Array.from({ length: size }, (_, index) => (index * index) % 251),
    mode: size % 2 === 0 ? 0o644 : 0o755,
  })),
  textMember("n".repeat(100), "a full name"),
  textMember(`p/${"n".repeat(99)}`, "one byte more"),
  textMember(`${"p".repeat(155)}/${"n".repeat(100)}`, "a full prefix"),
  textMember("with space/größe.md", "UTF-8"),
  ...(
    await fc.sample(fc.array(fc.stringMatching(/^[a-z]{20,45}$/), { minLength: 1, maxLength: 4 }), {
      seed: 37,
      numRuns: 30,
    })
  ).map((parts, index) => textMember(`random-${index}/${parts.join("/")}`, parts.join())),
];

function expectMembersIn(folder: string): void {
  const paths = [...new Bun.Glob("**/*").scanSync(folder)];
  expect(paths.toSorted()).toEqual(members.map(({ path }) => path).toSorted());
  for (const { path, bytes, mode } of members) {
    expect(readFileSync(`${folder}/${path}`).equals(bytes)).toBeTrue();
    expect(statSync(`${folder}/${path}`).mode & 0o777).toBe(mode);
  }
}

describe("tarGzipArchive()", () => {
  test("writes an archive that tar unpacks, with the given time and no time in the gzip header", async () => {
    using directory = temporaryDirectory();
    using unpacked = temporaryDirectory();
    const archive = tarGzipArchive(members, modified);
    await Bun.write(`${directory.path}/a.tar.gz`, archive);
    await outputOf(["tar", "-xpzf", `${directory.path}/a.tar.gz`, "-C", unpacked.path]);
    expectMembersIn(unpacked.path);
    expect(statSync(`${unpacked.path}/sizes/1`).mtime).toEqual(modified);
    expect([...archive.subarray(4, 8)]).toEqual([0, 0, 0, 0]);
  });

  test.each(["n".repeat(101), `p/${"n".repeat(101)}`, `${"p".repeat(156)}/n`])(
    "refuses long path %#",
    (path) => {
      expect(() => tarGzipArchive([textMember(path, "")], modified)).toThrow("too long for a tar archive");
    },
  );
});

test.skipIf(Bun.which("unzip") === null)(
  "zipArchive() writes an archive that unzip unpacks (needs unzip)",
  async () => {
    using directory = temporaryDirectory();
    await Bun.write(`${directory.path}/a.zip`, zipArchive(members));
    await outputOf(["unzip", "-q", "a.zip", "-d", "out"], {
      cwd: directory.path,
      env: { LC_ALL: "C.UTF-8" },
    });
    expectMembersIn(`${directory.path}/out`);
  },
);

test("inFolder() gives the same order for any order of members", () => {
  expect(inFolder("top", members.toReversed())).toEqual(inFolder("top", members));
});
