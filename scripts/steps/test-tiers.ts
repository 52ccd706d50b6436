/**
 * The two tiers of tests. The long tier is listed here; all other files are the quick tier, which must pass within 4 minutes on 2 cores.
 *
 * @module
 */

import { projectRoot } from "./project.ts";

/** The duration of each file, so that the longest begin first. `npm test -- --all --update-timings` measures them. */
export const timingsFile = "test/timings.json";

const longFolders = [
  "bench",
  "console",
  "deploy",
  "docs",
  "e2e",
  "examples",
  "interop",
  "package",
  "postgres",
  "sim",
  "trials",
];

/** Files of other folders that are slow because of the number or the size of their cases. */
const longFiles = [
  "access/every-door",
  "access/tokens",
  "adapters/ai-sdk/browser",
  "adapters/ai-sdk/edge",
  "adapters/duckdb",
  "adapters/langgraph/example",
  "adapters/langgraph/prune",
  "adapters/langgraph/prune-races",
  "adapters/langgraph/saver",
  "adapters/langgraph/store",
  "adapters/langgraph/store-random",
  "adapters/langgraph/validation",
  "adapters/mcp/clients",
  "adapters/mcp/local-memory",
  "adapters/mcp/print-config",
  "adapters/openai-agents/runner",
  "adapters/openai-agents/session",
  "adapters/otel/answers",
  "adapters/otel/exporters",
  "backup/commands",
  "backup/damaged-server",
  "causes/servers",
  "cli/executable",
  "cli/export/export",
  "client/restarts",
  "client/short-path",
  "client/values",
  "client/verified-client",
  "client/watch-all",
  "cluster/membership/gossip-cluster",
  "cluster/replication/repair",
  "cluster/search/nodes",
  "damage/verification",
  "derived/index.property",
  "erasure/cluster",
  "fuzz/gossip",
  "fuzz/requests",
  "project/check",
  "project/start",
  "project/without-cluster",
  "proofs/merkle/inclusion-proof",
  "python/adk-services",
  "python/checks",
  "python/claude-store",
  "python/local",
  "python/manual",
  "python/openai-session",
  "python/pydantic-steps",
  "python/runner",
  "python/saver",
  "python/store",
  "python/wheels",
  "quotas/servers",
  "rpc/contexts/contexts-stream.property",
  "rpc/contexts/watch-contexts",
  "rpc/fast-paths",
  "rpc/hostile-bodies",
  "rpc/large-answers",
  "search/meaning/real-model",
  "search/meaning/servers",
  "search/scan/doors",
  "search/scan/servers",
  "snapshots/format/first-implementation-reader",
  "store/heap-model",
  "store/kill",
  "store/merge-crashes",
  "store/power-loss",
  "store/wipe",
  "witness/cosigned",
  "witness/cosigned-contexts",
  "witness/several-servers",
  "witness/stamps",
  "witness/two-histories",
];

/** Glob patterns from the project's root. */
export const longTier: readonly string[] = [
  ...longFolders.map((folder) => `test/${folder}/**`),
  ...longFiles.map((file) => `test/${file}.test.ts`),
];

/** Returns the paths of the test files of both tiers, from the project's root. */
export function testFiles(): string[] {
  const paths = new Bun.Glob("test/**/*.test.{ts,tsx}").scanSync(projectRoot);
  return [...paths].filter((path) => !path.includes("/node_modules/")).toSorted();
}

/** Tells whether a test file, given by its path from the project's root, is in the quick tier. */
export function isQuick(path: string): boolean {
  return !longTier.some((pattern) => new Bun.Glob(pattern).match(path));
}
