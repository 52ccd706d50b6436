import { describe, expect, test } from "bun:test";
import { mkdirSync, readdirSync } from "node:fs";
import { readCheckout } from "../../scripts/release/checkout.ts";
import { writeInstallScripts } from "../../scripts/release/install-scripts.ts";
import { publishedManifest } from "../../scripts/release/npm-package.ts";
import { emptyFolder } from "../../scripts/release/output-folder.ts";
import { repositoryUrl } from "../../scripts/release/repository.ts";
import { manifest } from "../../scripts/steps/manifest.ts";
import { outputOf } from "../../scripts/steps/run.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

describe("the field `repository`", () => {
  test.each([
    "OWNER/my.repo",
    "github:OWNER/my.repo",
    "https://github.com/OWNER/my.repo/",
    "git@github.com:OWNER/my.repo.git",
    { url: "git+https://github.com/OWNER/my.repo.git" },
    { url: "git+ssh://git@github.com/OWNER/my.repo.git" },
  ])("may be %j", (repository) => {
    expect(repositoryUrl({ repository })).toBe("https://github.com/OWNER/my.repo");
  });

  test.each(["", "gitlab:OWNER/REPO", "https://example.org/OWNER/REPO", "OWNER/RE'PO"])(
    "may not be %j",
    (repository) => {
      expect(() => repositoryUrl({ repository })).toThrow('write "github:OWNER/REPO"');
    },
  );

  test.each([
    [{}, "''"],
    [{ repository: "OWNER/REPO" }, "'https://github.com/OWNER/REPO/releases/download'"],
  ])("as in %j gives the install scripts their address", async (field, address) => {
    using directory = temporaryDirectory();
    await writeInstallScripts({ version: "7.8.9", ...field }, directory.path);
    for (const name of ["install.sh", "install.ps1"]) {
      const text = (await Bun.file(`${directory.path}/${name}`).text()).replaceAll(" = ", "=");
      expect(text).toContain("='7.8.9'");
      expect(text).toContain(`releases=${address}`);
      expect(text).not.toMatch(/@[A-Z]+@/);
    }
  });
});

test("the npm package names the platform packages only once the names are claimed", () => {
  const published = (registryNamesClaimed: boolean): object =>
    publishedManifest({ ...manifest, version: "7.8.9", config: { registryNamesClaimed } });
  expect(JSON.stringify(published(false))).not.toContain("@converge-ledger/");
  expect(published(true)).toMatchObject({
    optionalDependencies: {
      "@converge-ledger/linux-arm64-musl": "7.8.9",
      "@converge-ledger/win32-x64": "7.8.9",
      bun: Bun.version,
    },
  });
});

test("a checkout with a changed or untracked file is refused, or marked", async () => {
  using directory = temporaryDirectory();
  const cwd = directory.path;
  await outputOf(["git", "init"], { cwd });
  await expect(readCheckout(true, cwd)).rejects.toThrow("run this in a git clone");
  await Bun.write(`${cwd}/tracked`, "1");
  await outputOf(["git", "add", "tracked"], { cwd });
  const author = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"];
  const env = { GIT_COMMITTER_DATE: "2024-05-06T07:08:09Z" };
  await outputOf(["git", ...author, "commit", "--message=Add a file"], { cwd, env });
  const { commit, committedAt } = await readCheckout(false, cwd);
  expect(commit).toMatch(/^[0-9a-f]{12}$/);
  expect(committedAt).toEqual(new Date(env.GIT_COMMITTER_DATE));

  await Bun.write(`${cwd}/new`, "");
  await expect(readCheckout(false, cwd)).rejects.toThrow(/--allow-dirty[^]*\?\? new/);
  await Bun.file(`${cwd}/new`).delete();
  await Bun.write(`${cwd}/tracked`, "22");
  await expect(readCheckout(false, cwd)).rejects.toThrow("M tracked");
  expect((await readCheckout(true, cwd)).commit).toBe(`${commit}-dirty`);
});

test("--out removes an earlier release, and nothing from a folder with other files", async () => {
  using directory = temporaryDirectory();
  const folder = directory.path;
  for (const name of ["converge-ledger-0.0.1.tgz", "SHA256SUMS", "notes.txt"])
    await Bun.write(`${folder}/${name}`, "");
  await expect(emptyFolder(folder)).rejects.toThrow('"notes.txt" is not a file of a release');
  expect(readdirSync(folder)).toHaveLength(3);
  await Bun.file(`${folder}/notes.txt`).delete();
  await emptyFolder(folder);
  expect(readdirSync(folder)).toEqual([]);
  mkdirSync(`${folder}/converge-ledger-0.0.1.tgz`);
  await expect(emptyFolder(folder)).rejects.toThrow("is not a file of a release");
});

test("the output folder is emptied of every kind of file that a release has", async () => {
  using directory = temporaryDirectory();
  for (const name of [
    "converge-ledger-0.0.1-linux-arm64-musl.tar.gz",
    "converge-ledger-0.0.1-windows-x64.zip",
    "converge-ledger-0.0.1.cdx.json",
    "converge-ledger-client-0.0.1.tgz",
    "converge-ledger-win32-x64-0.0.1.tgz",
    "converge_ledger-0.0.1-py3-none-any.whl",
    "converge_ledger_server-0.0.1+local-py3-none-macosx_13_0_arm64.whl",
    "converge_ledger_server-0.0.1-py3-none-win_amd64.whl",
    "install.ps1",
    "install.sh",
  ])
    await Bun.write(`${directory.path}/${name}`, "");
  await emptyFolder(directory.path);
  expect(readdirSync(directory.path)).toEqual([]);
});

test.each(["converge-ledger-backup.tar.gz", "converge-ledger-2026.01.31.tar.gz", "install.sh", "SHA256SUMS"])(
  "an output folder with only %s is not emptied",
  async (name) => {
    using directory = temporaryDirectory();
    await Bun.write(`${directory.path}/${name}`, "");
    await expect(emptyFolder(directory.path)).rejects.toThrow(`"${name}" is not a file of a release`);
    expect(readdirSync(directory.path)).toEqual([name]);
  },
);
