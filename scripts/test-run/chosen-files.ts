import { isAbsolute, relative } from "node:path";
import { chooseChangedTests } from "../steps/changed-tests.ts";
import { peerDependent } from "../steps/peer-dependence.ts";
import { projectRoot } from "../steps/project.ts";
import { runsIn, testFiles } from "../steps/test-tiers.ts";
import { expectedMs } from "../steps/test-timings.ts";
import type { Shard, TestOptions } from "./options.ts";

/** Returns the files of a run. Throws if a pattern matches none, or if git cannot tell the changes. */
export async function chosenFiles(options: TestOptions): Promise<string[]> {
  const files = [...new Set(await filesOfAllShards(options))].toSorted();
  return options.shard === undefined ? files : filesOfShard(files, options.shard);
}

async function filesOfAllShards({ patterns, changed, tier, hidesPeers }: TestOptions): Promise<string[]> {
  const all = testFiles();
  const named = patterns.flatMap((pattern) => matching(all, pattern));
  // The flag of that name in `bun test` follows imports alone: it misses every test that drives the executable.
  if (changed !== undefined) {
    const { files, report } = await chooseChangedTests(changed.ref);
    console.error(report);
    return [...files, ...named];
  }
  if (patterns.length > 0) return named;
  const ofTier = all.filter((file) => runsIn(tier, file));
  return hidesPeers ? [...peerDependent(ofTier), "test/docs/examples.test.ts"] : ofTier;
}

function matching(files: readonly string[], pattern: string): string[] {
  const part = isAbsolute(pattern) ? relative(projectRoot, pattern) : pattern;
  const found = files.filter((file) => `./${file}`.includes(part));
  if (found.length === 0) throw new Error(`no test file has ${JSON.stringify(pattern)} in its path`);
  return found;
}

/** Deals the files out, the longest first, each to the shard that has least to do. */
function filesOfShard(files: readonly string[], { index, count }: Shard): string[] {
  const shards = Array.from({ length: count }, () => ({ ms: 0, files: [] as string[] }));
  for (const file of files.toSorted((a, b) => expectedMs(b) - expectedMs(a))) {
    const least = shards.reduce((best, shard) => (shard.ms < best.ms ? shard : best));
    least.ms += expectedMs(file);
    least.files.push(file);
  }
  return shards[index - 1]?.files.toSorted() ?? [];
}
