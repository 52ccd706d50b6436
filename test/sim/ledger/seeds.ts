import type { WriteCopies } from "../../../src/core/write-copies.ts";
import { shortStory } from "./short/story.ts";
import { story, type StoryOptions, type StoryResult } from "./story.ts";
import type { Versions } from "./versions.ts";
import type { MembershipKind, Weather } from "./world.ts";

/** Many stories that differ in their seed alone. */
export interface SeedRange {
  readonly from: number;
  readonly seeds: number;
  readonly nodes: number;
  readonly operations: number;
  readonly writeCopies: WriteCopies;
  readonly membership: MembershipKind;
  readonly weather?: Weather;
  /** A few long contexts, which is the default, or many short ones. */
  readonly story?: "long" | "short";
  readonly contexts?: number;
  readonly versions?: Versions;
}

export interface SeedReport {
  readonly seeds: number;
  readonly acknowledged: number;
  readonly unknown: number;
  readonly calls: number;
  /** How often watchers were told to go back. */
  readonly resets: number;
  /** The highest generation of a context that anything was signed of. */
  readonly generations: number;
  /** What was violated in each seed in which something was. */
  readonly violating: ReadonlyMap<number, readonly string[]>;
}

/** Runs one story for each seed; ends early once `isOver`, asked after each, says so, and a story once `isEnough` says so. */
export async function runSeeds(
  range: SeedRange,
  isOver: (violations: readonly string[], seed: number) => boolean = () => false,
  isEnough: (violation: string) => boolean = () => false,
): Promise<SeedReport> {
  const violating = new Map<number, readonly string[]>();
  const sums = { seeds: 0, acknowledged: 0, unknown: 0, calls: 0, resets: 0 };
  let generations = 1;
  for (let seed = range.from; seed < range.from + range.seeds; seed++) {
    const { violations, ...told } = await runSeed(range, seed, { isEnough });
    sums.seeds += 1;
    sums.acknowledged += told.acknowledged;
    sums.unknown += told.unknown;
    sums.calls += told.calls;
    sums.resets += told.resets;
    generations = Math.max(generations, told.generations);
    if (violations.length > 0) violating.set(seed, violations);
    if (isOver(violations, seed)) break;
  }
  return { ...sums, generations, violating };
}

export function runSeed(
  range: SeedRange,
  seed: number,
  hooks: Pick<StoryOptions, "isEnough" | "print"> = {},
): Promise<StoryResult> {
  const tell = range.story === "short" ? shortStory : story;
  return tell({ ...optionsOf(range, seed), ...hooks });
}

export function optionsOf(range: SeedRange, seed: number): StoryOptions {
  const {
    nodes,
    operations,
    writeCopies,
    membership,
    weather = "usual",
    contexts = 2,
    versions = "current",
  } = range;
  return {
    seed,
    nodes,
    operations,
    membership,
    weather,
    contexts,
    versions,
    rules: { replicas: 3, writeCopies },
  };
}

/** Returns the command that tells the story of one seed again. */
export function commandOf(range: SeedRange, seed: number): string {
  const { nodes, operations, contexts, rules, membership, weather, versions } = optionsOf(range, seed);
  return [
    `bun scripts/simulate.ts --from ${seed} --seeds 1 --story ${range.story ?? "long"} --versions ${versions}`,
    `--nodes ${nodes} --operations ${operations} --contexts ${contexts} --write-copies ${rules.writeCopies}`,
    `--membership ${membership} --weather ${weather}`,
  ].join(" ");
}

/** Returns the kinds of violations, each once. */
export function kindsOf(violations: readonly string[]): string[] {
  return [...new Set(violations.map((text) => text.slice(0, text.indexOf(":"))))];
}
