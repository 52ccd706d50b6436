/**
 * The three tiers of tests. A run has one tier and those before it. The files of the long and the release tier are listed here; all
 * other files are the quick tier. On 2 cores the quick tier must pass within 4 minutes, and .ci/run, with the long tier, within 30.
 *
 * @module
 */

import { projectRoot } from "./project.ts";

export type Tier = "quick" | "long" | "release";

/** The duration of files, so that the longest begin first and shards are even. `npm test -- --all --update-timings` measures them. */
export const timingsFile = "test/timings.json";

const longFolders = [
  "coding-agents",
  "console",
  "conversations/servers",
  "demo",
  "deploy",
  "docs",
  "e2e",
  "examples",
  "install",
  "interop",
  "package",
  "postgres",
  "sim",
  "trials",
];

/** Files of other folders that are slow because of the number or the size of their cases. */
const longFiles = [
  "access/every-door",
  "access/shared-pools",
  "access/tokens",
  "adapters/ai-sdk/browser",
  "adapters/ai-sdk/edge",
  "adapters/ai-sdk/streams",
  "adapters/claude-agent/query",
  "adapters/claude-agent/store",
  "adapters/duckdb",
  "adapters/langgraph/channels",
  "adapters/langgraph/example",
  "adapters/langgraph/prune",
  "adapters/langgraph/prune-races",
  "adapters/langgraph/reads",
  "adapters/langgraph/saver",
  "adapters/langgraph/store",
  "adapters/langgraph/store-postgres-rules",
  "adapters/langgraph/store-random",
  "adapters/langgraph/validation",
  "adapters/langgraph/values",
  "adapters/langgraph/versions",
  "adapters/mcp/clients",
  "adapters/mcp/corrections",
  "adapters/mcp/later-entries",
  "adapters/mcp/local-memory",
  "adapters/mcp/print-config",
  "adapters/mcp/tools",
  "adapters/openai-agents/runner",
  "adapters/openai-agents/session",
  "adapters/otel/answers",
  "adapters/otel/exporters",
  "backup/commands",
  "backup/damaged-server",
  "backup/faults",
  "backup/pieces",
  "backup/removals",
  "causes/servers",
  "chains/commands",
  "chains/prove-chain",
  "cli/denied-files",
  "cli/evidence",
  "cli/executable",
  "cli/export/export",
  "cli/hook/failures",
  "cli/hook/settings",
  "cli/hook/storing",
  "cli/import/chat-exports",
  "cli/import/erased",
  "cli/tail-contexts",
  "client/restarts",
  "client/short-path",
  "client/values",
  "client/verified-client",
  "client/watch-all",
  "cluster/following/cluster-walk",
  "cluster/forwarding/latest-reads",
  "cluster/forwarding/older-answers",
  "cluster/forwarding/protocols",
  "cluster/forwarding/replicated",
  "cluster/groups/groups",
  "cluster/groups/groups-story",
  "cluster/membership/gossip-cluster",
  "cluster/membership/tcp-streams",
  "cluster/peers/calls",
  "cluster/peers/strangers",
  "cluster/renewed-gossip-keys",
  "cluster/replication/fork-checkpoints",
  "cluster/replication/fork-watch",
  "cluster/replication/open-contexts",
  "cluster/replication/repair",
  "cluster/replication/rewriting",
  "cluster/search/nodes",
  "cluster/store/repair-file",
  "cluster/swim/small-clusters",
  "cluster/tokens",
  "consumers/copy",
  "conversations/erase",
  "conversations/evidence",
  "conversations/evidence-edits",
  "conversations/evidence-pinned",
  "conversations/hits",
  "conversations/long",
  "conversations/mcp",
  "conversations/odd-entries",
  "conversations/senders",
  "conversations/step-counts",
  "conversations/step-fields",
  "conversations/why",
  "recordings/served",
  "damage/flipped-bits",
  "damage/scrub",
  "damage/verification",
  "damage/verification-file",
  "derived/index.property",
  "erasure/cluster",
  "erasure/executable",
  "erasure/idle",
  "fuzz/first-implementation-snapshot",
  "fuzz/gossip",
  "fuzz/peers",
  "fuzz/requests",
  "fuzz/snapshot",
  "hash/merkle-core",
  "identity/client-certificates",
  "ledger/many-contexts",
  "ledger/two-writers",
  "ledger/watch.property",
  "proofs/merkle/inclusion-proof",
  "proofs/merkle/range-diff",
  "proofs/timestamp-pkijs",
  "python/adk-services",
  "python/claude-store",
  "python/local",
  "python/manual",
  "python/move-sessions",
  "python/move-store",
  "python/move-threads",
  "python/openai-session",
  "python/pydantic-steps",
  "python/released",
  "python/saver",
  "python/store",
  "python/verify",
  "python/wheels",
  "quotas/range-sums",
  "quotas/servers",
  "released/export",
  "rpc/append-many-servers",
  "rpc/contexts/contexts-stream.property",
  "rpc/contexts/watch-contexts",
  "rpc/fast-paths",
  "rpc/grpc/connection-limits",
  "rpc/grpc/waiting-answers",
  "rpc/hostile-bodies",
  "rpc/large-answers",
  "rpc/rest/bounds",
  "rpc/stalled-answers",
  "search/doors",
  "search/index/store-index",
  "search/meaning/real-model",
  "search/meaning/servers",
  "search/scan/changed-contexts",
  "search/scan/count",
  "search/scan/doors",
  "search/scan/scan",
  "search/scan/servers",
  "search/scan/step-candidates",
  "search/segments/engine-property",
  "server/reader-thread",
  "server/uncaught-errors",
  "snapshots/first-implementation",
  "snapshots/format/first-implementation-reader",
  "snapshots/format/snapshot-reader",
  "snapshots/load",
  "snapshots/load-first-implementation",
  "snapshots/load-ids",
  "store/bad-files",
  "store/blocks-model",
  "store/catalog-file",
  "store/context-size",
  "store/damaged-pages",
  "store/disk-full",
  "store/heap-damage",
  "store/heap-model",
  "store/indexes-file",
  "store/kill",
  "store/merge-crashes",
  "store/merge-full-disk",
  "store/open-errors",
  "store/power-loss",
  "store/reserve",
  "store/sqlite-catalog",
  "store/sqlite-store",
  "store/wipe",
  "store/writer-death",
  "store/writer-upkeep",
  "tracers/recordings",
  "witness/cosigned",
  "witness/cosigned-contexts",
  "witness/several-servers",
  "witness/stamps",
  "witness/two-histories",
];

/** Tests of the project's own tools, and repeats of other tests. Never the only test of a past fault of the product. */
const releaseFiles = [
  // Tools.
  "bench/**/*",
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
  // These repeat interop/memberlist/in-process, with real processes and their longer waits.
  "interop/memberlist/executable",
  "interop/serf",
  // These install and run other vendors' programs. The long tier replays their recordings.
  "coding-agents/claude-code",
  "coding-agents/real-programs",
  "tracers/real-sdks",
  // These build the previous release from the git history.
  "released/previous/*",
];

/** Glob patterns from the project's root. A file that matches both tiers is in the release tier. */
export const tierPatterns: Readonly<Record<"long" | "release", readonly string[]>> = {
  long: [...longFolders.map((folder) => `test/${folder}/**`), ...longFiles.map(patternOf)],
  release: releaseFiles.map(patternOf),
};

/** Returns the patterns of the files that a run of a tier leaves out. */
export function patternsBeyond(tier: Tier): readonly string[] {
  if (tier === "release") return [];
  return tier === "long" ? tierPatterns.release : [...tierPatterns.long, ...tierPatterns.release];
}

/** Tells whether a run of a tier has a test file, given by its path from the project's root. */
export function runsIn(tier: Tier, path: string): boolean {
  return !patternsBeyond(tier).some((pattern) => new Bun.Glob(pattern).match(path));
}

/** Returns the paths of the test files of all tiers, from the project's root. */
export function testFiles(): string[] {
  const paths = new Bun.Glob("test/**/*.test.{ts,tsx}").scanSync(projectRoot);
  return [...paths].filter((path) => !path.includes("/node_modules/")).toSorted();
}

function patternOf(file: string): string {
  return `test/${file}.test.ts`;
}
