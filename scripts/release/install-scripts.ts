import { writeFile } from "node:fs/promises";
import type { Manifest } from "../steps/manifest.ts";
import { projectRoot } from "../steps/project.ts";
import { repositoryUrl } from "./repository.ts";

/** Writes install.sh and install.ps1 with the version and, if the project has a repository, the address of its releases. */
export async function writeInstallScripts(
  manifest: Pick<Manifest, "version" | "repository">,
  folder: string,
): Promise<void> {
  const repository = repositoryUrl(manifest);
  for (const name of ["install.sh", "install.ps1"]) {
    const text = (await Bun.file(`${projectRoot}/scripts/install/${name}`).text())
      .replaceAll("@VERSION@", manifest.version)
      .replaceAll("@RELEASES@", repository === undefined ? "" : `${repository}/releases/download`);
    await writeFile(`${folder}/${name}`, text, { mode: name.endsWith(".sh") ? 0o755 : 0o644 });
  }
}
