/** The files that GitHub reads: Dependabot's settings, and the pages on security and contributing. */

import { expect, test } from "bun:test";
import { documents } from "../../scripts/steps/links.ts";
import { bun, projectRoot } from "../../scripts/steps/project.ts";
import { capture, outputOf } from "../../scripts/steps/run.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

interface Update {
  readonly "package-ecosystem": string;
  readonly directory?: string;
  readonly directories?: readonly string[];
}

/** The paths of each ecosystem's manifests. The first group is the folder that Dependabot must be given. */
const manifests: Readonly<Record<string, RegExp>> = {
  bun: /^(.*\/)bun\.lock$/,
  npm: /^(.*\/)package-lock\.json$/,
  pip: /^(.*\/)(?:pyproject\.toml|requirements\.txt)$/,
  gomod: /^(.*\/)go\.mod$/,
  "github-actions": /^(\/)\.github\/workflows\/[^/]+\.yml$/,
  docker: /^(.*\/)Dockerfile$/,
  "docker-compose": /^(.*\/)compose\.yaml$/,
};

/** The versions that made the recordings, the last driver for Debian's Firefox, and a Compose file with only the ledger's image. */
const notUpdated = /^\/(?:scripts\/trace-recorders\/|test\/console\/firefox-driver\/|deploy\/compose\.yaml$)/;

test("Dependabot has exactly the folders with a maintained manifest", async () => {
  const settings = await Bun.file(`${projectRoot}/.github/dependabot.yml`).text();
  const { updates } = Bun.YAML.parse(settings) as { updates: readonly Update[] };
  const named = updates.flatMap(({ "package-ecosystem": ecosystem, directory, directories }) =>
    (directories ?? [directory]).map((folder) => `${ecosystem} ${folder}`),
  );

  const listed = await outputOf(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
    cwd: projectRoot,
  });
  const paths = listed.split("\0").map((path) => `/${path}`);
  const present = Object.entries(manifests).flatMap(([ecosystem, manifest]) =>
    paths
      .filter((path) => !notUpdated.test(path))
      .flatMap((path) => manifest.exec(path)?.[1] ?? [])
      .map((folder) => `${ecosystem} ${folder === "/" ? folder : folder.slice(0, -1)}`),
  );
  expect(named.toSorted()).toEqual([...new Set(present)].toSorted());
});

test.each(["SECURITY.md", "CONTRIBUTING.md"])("the checks of links and format cover %s", async (page) => {
  expect(documents()).toContain(page);
  using copy = temporaryDirectory();
  await Bun.write(`${copy.path}/.prettierignore`, Bun.file(`${projectRoot}/.prettierignore`));
  await Bun.write(`${copy.path}/${page}`, "#   A heading\n");
  const { exitCode, report } = await capture([bun, "fmt", "--check", "--no-script"], { cwd: copy.path });
  expect({ exitCode, report }).toEqual({ exitCode: 1, report: expect.stringContaining(page) });
});
