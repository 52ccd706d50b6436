import { mkdir, readdir, rm } from "node:fs/promises";
import { projectRoot } from "../steps/project.ts";
import { ReleaseRefusal } from "./refusal.ts";

export const defaultFolder = `${projectRoot}/dist/release`;

const releaseFile =
  /^(?:converge[-_]ledger[-_].+\.(?:tar\.gz|zip|tgz|whl|cdx\.json)|install\.(?:sh|ps1)|SHA256SUMS)$/;

/** Creates or empties the folder. Except for dist/release, refuses a folder that has anything but the files of a release. */
export async function emptyFolder(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true }).catch((error: Error) => {
    throw new ReleaseRefusal(`cannot create the folder ${folder}: ${error.message}`);
  });
  const entries = await readdir(folder, { withFileTypes: true });
  const foreign = entries.find((entry) => !entry.isFile() || !releaseFile.test(entry.name));
  if (foreign !== undefined && folder !== defaultFolder)
    throw new ReleaseRefusal(
      `${folder} would be emptied, but ${JSON.stringify(foreign.name)} is not a file of a release; give --out an empty or new folder`,
    );
  for (const { name } of entries) await rm(`${folder}/${name}`, { recursive: true });
}
