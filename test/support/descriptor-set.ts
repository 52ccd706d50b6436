import { mkdir, rename } from "node:fs/promises";
import { buf } from "../../scripts/steps/buf.ts";
import { isFresh } from "../../scripts/steps/fresh.ts";
import { projectRoot } from "../../scripts/steps/project.ts";
import { capture } from "../../scripts/steps/run.ts";

/** Returns the path of the descriptors of all protos and of what they import; builds them first if a source is newer. */
export function descriptorSet(): Promise<string> {
  return (built ??= build());
}

let built: Promise<string> | undefined;

async function build(): Promise<string> {
  const folder = `${projectRoot}/dist/test`;
  const file = `${folder}/descriptors.binpb`;
  if (await isFresh(file)) return file;
  await mkdir(folder, { recursive: true });
  // Replaced in one step: other test processes may be reading it.
  const fresh = `${folder}/descriptors-${process.pid}.binpb`;
  const flags = ["--as-file-descriptor-set", "--exclude-source-info"];
  const { exitCode, report } = await capture([buf(), "build", ...flags, "-o", fresh]);
  if (exitCode !== 0) throw new Error(`buf build failed: ${report}`);
  await rename(fresh, file);
  return file;
}
