/**
 * The data of one run, as docs/benchmarks.json has it.
 *
 * @module
 */

import type { Line } from "../line.ts";
import type { Unit } from "../line.ts";

/** The names of the measured systems on the page. */
export const systemNames = {
  ledger: "Converge Ledger",
  older: "the older ledger",
  redis: "Redis Streams",
  nats: "NATS JetStream",
  postgres: "PostgreSQL",
  etcd: "etcd",
  fts5: "SQLite FTS5",
  redisAsyncio: "redis.asyncio",
  postgresSaver: "PostgresSaver",
  phoenix: "Phoenix",
  embedded: "one server with its own file",
  onPostgres: "one server on PostgreSQL",
  cluster: "a cluster of three nodes",
  olderEmbedded: "the older ledger with its own file",
  olderOnPostgres: "the older ledger on PostgreSQL",
  olderCluster: "a cluster of the older ledger",
  words: "by words",
  meaning: "by words and meaning (all-MiniLM-L6-v2)",
} as const;

export type System = keyof typeof systemNames;

/** For a system that is this version: the system with the earlier release's figures. */
export const olderSystems = {
  ledger: "older",
  words: "older",
  embedded: "olderEmbedded",
  onPostgres: "olderOnPostgres",
  cluster: "olderCluster",
} as const satisfies Partial<Record<System, System>>;

export function isOlder(system: System): boolean {
  return Object.values<System>(olderSystems).includes(system);
}

export const metricUnits = {
  liveChats: "",
  liveMonth: "",
  liveTurn: "ms",
  liveTurnMain: "ms",
  quietList: "ms",
  liveList: "ms",
  liveListMain: "ms",
  livePoll: "ms",
  livePollMain: "ms",
  sidebarWait: "ms",
  shownTurns: "",
  liveShow: "ms",
  liveShowMain: "ms",
  consoleDownload: "MB",
  idleAppendP99: "ms",
  showAppendP99: "ms",
  tracedChats: "",
  tracedMonth: "",
  tracedTurn: "ms",
  tracedList: "ms",
  tracedPoll: "ms",
  manyWritersRate: "/s",
  manyWritersP99: "ms",
  oneWriterRate: "/s",
  oneWriterP50: "ms",
  restartedP50: "ms",
  indexedRate: "/s",
  steadyP50: "ms",
  steadyP99: "ms",
  readRate: "/s",
  oneReaderP50: "ms",
  keyReadRate: "/s",
  keyReaderP50: "ms",
  missRate: "/s",
  missData: "MB",
  missMemory: "MB",
  deliveryP50: "ms",
  deliveryP99: "ms",
  fanOutRate: "/s",
  entryBytes: "B",
  storedEntries: "",
  memory: "MB",
  idleMemory: "MB",
  idleShare: "%",
  emptyStart: "ms",
  restart: "ms",
  searchAll: "ms",
  searchOne: "ms",
  indexRate: "/s",
  indexBytes: "B",
  recallIn5: "%",
  recallIn10: "%",
  recallQuestions: "",
  proofTime: "ms",
  verifyTime: "ms",
  proofBytes: "B",
  pythonRate: "/s",
  agentTurn50: "ms",
  agentTurn500: "ms",
  agentTotal50: "ms",
  agentTotal500: "ms",
  agentDisk: "KB",
  supervisorTurn50: "ms",
  supervisorTurn500: "ms",
  supervisorTotal50: "ms",
  supervisorTotal500: "ms",
  supervisorDisk: "KB",
  deepTurn50: "ms",
  deepTurn500: "ms",
  deepTotal50: "ms",
  deepTotal500: "ms",
  deepDisk: "KB",
  spanRate: "/s",
  spanCpuRate: "/s",
  roundSpans: "",
  tracedConversations: "",
  listQuestion: "ms",
  userQuestion: "ms",
  tokensQuestion: "ms",
  costQuestion: "ms",
  monthConversations: "",
  listInMonth: "ms",
  userInMonth: "ms",
  tokensInMonth: "ms",
  monthSum: "ms",
  firstUsage: "ms",
  repeatedUsage: "ms",
  setupManyWritersRate: "/s",
  setupRestP50: "ms",
} as const satisfies Record<string, Unit>;

export type Metric = keyof typeof metricUnits;

export function isMoreBetter(metric: Metric): boolean {
  return metricUnits[metric] === "/s" || metric === "recallIn5" || metric === "recallIn10";
}

/** One value for each round. */
export type Samples = readonly number[];

export interface Sizes {
  readonly rounds: number;
  /** Of a turn at full load. */
  readonly turnSeconds: number;
  readonly contexts: number;
  readonly readContexts: number;
  readonly setupContexts: number;
  readonly searchContexts: number;
  readonly searchEntries: number;
  readonly proofEntries: number;
}

export interface Machine {
  readonly cores: number;
  readonly processor: string;
  readonly memoryGib: number;
  readonly system: string;
  readonly fileSystem: string;
  /** The share of the processor time that other work took just before the run, from 0 to 1. */
  readonly busyShare: number;
}

export interface Report {
  /** In UTC, as `2026-12-26`. */
  readonly date: string;
  readonly machine: Machine;
  readonly sizes: Sizes;
  readonly versions: Partial<Record<System, string>>;
  /** The settings of each system that has started, as Markdown. */
  readonly settings: Partial<Record<System, string>>;
  readonly figures: Partial<Record<Metric, Partial<Record<System, Samples>>>>;
  /** Measurements that were skipped or have failed. */
  readonly gaps: { readonly part?: string | undefined; readonly name: string; readonly reason: string }[];
  /** The duration of each part that has ended. */
  readonly partSeconds: Record<string, number>;
  /** The parts that were measured again with `--part`. */
  readonly repeatedParts?: readonly string[];
  /** From separate runs of the rows `cluster-costs`, each with its day. */
  readonly clusterLines?: readonly DatedLine[];
  /** Likewise, of the rows `forget`. */
  readonly erasureLines?: readonly DatedLine[];
  readonly workerLines?: readonly DatedLine[];
  isFinished: boolean;
}

export type DatedLine = Line & { readonly date: string };

/** The loads that do not depend on the command line. */
export const loads = {
  /** Calls in flight with many writers or readers. */
  callers: 128,
  steadyRate: 1000,
  newestEntries: 20,
  /** As many checkpoints as LangGraph's saver reads to find the newest one. */
  newestOfKey: 8,
  readKey: "checkpoint",
  /** One in so many entries of a context has that key. */
  keyInterval: 4,
  watchers: 1000,
  fanOutEntriesPerSecond: 1000,
} as const;
