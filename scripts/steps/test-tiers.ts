/**
 * The three tiers of tests. A run has one tier and those before it. The quick tier has the essential files, new files, and as many
 * others as its time allows, the shortest first. The long tier has the rest, but for the release tier's files.
 *
 * @module
 */

import { projectRoot } from "./project.ts";
import { recordedMs } from "./test-timings.ts";

export type Tier = "quick" | "long" | "release";

/** The sum of the quick tier's recorded durations: 2.5 minutes for each of four processes. The builds come before that. */
export const quickTierMs = 600_000;

/** The heart of the product, and the guards that any change can trip. */
const essentialFiles = [
  "budgets/file",
  "causes/doors",
  "conversations/{traces,twins,view}",
  "erasure/ledger",
  "ledger/{append,get,watch}",
  "project/*",
  "{proofs,rpc}/proofs",
  "python/{project,registry-name}",
  "search/searcher",
  "server/ready",
];

/** However short, these stay out of the quick tier: they need programs or packages that `npm test` does not prepare. */
const peerFiles = [
  "{coding-agents,console,deploy,docs,examples,install,interop,package,postgres,python,runtimes,trials}/**/*",
  "adapters/people/*",
  "e2e/life/life*",
  "released/export",
];

/** Tests of the project's own tools, and repeats of other tests. Never the only test of a past fault of the product. */
const releaseFiles = [
  // Tools.
  "bench/**/*",
  "docs/site",
  "install/workflows",
  "package/clean-clone",
  "project/check",
  "project/platform-trial",
  "project/start",
  "python/checks",
  "python/environment",
  "python/runner",
  "release/release",
  "sim/ledger/mutants/mutants",
  "trials/world/*",
  "working-day/{compare,options}",
  // These repeat interop/memberlist/in-process, with real processes and their longer waits.
  "interop/memberlist/executable",
  "interop/serf",
  // These repeat stories of sim/ledger with real processes.
  "e2e/{leave,minority-dead}",
  // This repeats console/labels and console/chat-input on the demo's data.
  "console/bad-release",
  // This repeats the main path of each screen in another browser.
  "console/firefox",
  // This repeats the deletions at once of conversations/servers/erase-call, with less memory and beside running chats.
  "conversations/servers/erase-crowd",
  // This repeats adapters/ai-sdk/chat-routes/cut-list with the library itself, in a browser.
  "adapters/ai-sdk/providers/assistant-ui",
  // These install and run other vendors' programs. The long tier replays their recordings.
  "coding-agents/claude-code",
  "coding-agents/real-programs",
  "coding-agents/resume-programs",
  "tracers/real-sdks",
  // This runs kube-apiserver. The long tier starts the manifest's pod as a process.
  "deploy/kubernetes-api",
  // This needs oauth2-proxy. The long tier has console/proxy-sign-in, with a stand-in.
  "deploy/oauth2-proxy",
  // This repeats runtimes/servers, after two builds of Next.js that take minutes.
  "runtimes/next",
  // These build the previous release from the git history.
  "e2e/life/cluster",
  "released/previous/**/*",
  "working-day/day",
];

/** Glob patterns from the project's root. The first list that has a file decides. */
export const tierPatterns: Readonly<Record<"release" | "quick" | "long", readonly string[]>> = {
  release: releaseFiles.map(patternOf),
  quick: essentialFiles.map(patternOf),
  long: peerFiles.map(patternOf),
};

const tiers: readonly Tier[] = ["quick", "long", "release"];
const listed = (["release", "quick", "long"] as const).flatMap((tier) =>
  tierPatterns[tier].map((pattern) => ({ tier, glob: new Bun.Glob(pattern) })),
);
const recordedTierOf = tiersBy(recordedMs);

/** Tells whether a run of a tier has a test file, given by its path from the project's root. */
export function runsIn(tier: Tier, path: string): boolean {
  return tiers.indexOf(recordedTierOf(path)) <= tiers.indexOf(tier);
}

/** Returns the function that tells the tier of a file, given the durations of files in milliseconds. */
export function tiersBy(durations: ReadonlyMap<string, number>): (path: string) => Tier {
  const { quick = [], unlisted = [] } = Object.groupBy(
    durations,
    ([path]) => listedTierOf(path) ?? "unlisted",
  );
  let sumMs = quick.reduce((sum, [, ms]) => sum + ms, 0);
  const slow = new Set<string>();
  for (const [path, ms] of unlisted.toSorted(([, a], [, b]) => a - b)) {
    sumMs += ms;
    if (sumMs > quickTierMs) slow.add(path);
  }
  return (path) => listedTierOf(path) ?? (slow.has(path) ? "long" : "quick");
}

function listedTierOf(path: string): Tier | undefined {
  return listed.find(({ glob }) => glob.match(path))?.tier;
}

/** Returns the paths of the test files of all tiers, from the project's root. */
export function testFiles(): string[] {
  const paths = new Bun.Glob("test/**/*.test.{ts,tsx}").scanSync(projectRoot);
  return [...paths].filter((path) => !path.includes("/node_modules/")).toSorted();
}

function patternOf(file: string): string {
  return `test/${file}.test.ts`;
}
