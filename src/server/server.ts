/**
 * The composed server: parts, supervision tree, and how it starts and stops.
 *
 * @module
 */

import { refused } from "../core/reasons.ts";
import { type ConfigError, formatHostPort, type ServerConfig } from "../config.ts";
import type { LedgerError } from "../core/errors.ts";
import type { Log } from "../core/log.ts";
import { discoveryOf } from "../groups/discovery-service.ts";
import { LocalGroups } from "../groups/local-groups.ts";
import { loadHasher } from "../hash/load-hasher.ts";
import { Ledger } from "../ledger/ledger.ts";
import type { OpenStore } from "../ledger/store-port.ts";
import { NodeSigner } from "../proofs/keys/node-signer.ts";
import { answerBudget } from "../rpc/byte-budget.ts";
import { erasureService } from "../rpc/erasure-service.ts";
import { PrometheusMetrics } from "../rpc/metrics.ts";
import type { Served } from "../rpc/router.ts";
import { shuttingDown } from "../rpc/shutdown.ts";
import { type Backups, backupsOf } from "./backups.ts";
import { callerSources } from "./caller-sources.ts";
import { DescriptorGuard } from "./descriptor-guard.ts";
import type { ServerInside } from "./extension.ts";
import { listenerParts } from "./listening.ts";
import { type NoticeBoard, TreeReadiness } from "./notice-board.ts";
import { onPostgres } from "./on-postgres.ts";
import { plugged } from "./plugged.ts";
import { damageReports, dateReports, RefusalLog, WriteAbility } from "./reports.ts";
import { supervisedParts } from "./supervised-parts.ts";
import { tenantLimits } from "./tenant-limits.ts";
import type { Witnessing } from "./witnessing.ts";
import { ReplaceableStore } from "../store/replaceable-store.ts";
import type { Postgres } from "../store/postgres/postgres-store.ts";
import type { SupervisionEvent, Within } from "../supervisor/spec.ts";
import { SupervisionTree } from "../supervisor/supervision-tree.ts";
import { createZstd, inflate } from "../system/decoders.ts";
import { openFiles, openFilesMax, watchProcess } from "../system/process-reading.ts";
import { Renewals } from "../system/renewals.ts";
import { createSystemClock, systemRandom } from "../system/system-clock.ts";
import { createAccess, policyOf } from "./access.ts";

/** What is left after both: the last words to clients, and the end of the storage. */
const lastStepsMs = 1500;
/** Of the grace, what calls that are cut have to carry that to their clients. */
const lastWordsMs = 250;

export interface ServerOptions {
  readonly config: ServerConfig;
  readonly log: Log;
  readonly build: { readonly version: string; readonly runtime: string };
  /** Opens the storage; called once for every start of that part. Rejects with StoreOpenError. */
  readonly openStore: () => Promise<OpenStore>;
  /** Set if that is what `openStore` opens. */
  readonly postgres?: Postgres | undefined;
  readonly process: Pick<NodeJS.Process, "cpuUsage" | "memoryUsage">;
  /** Where all parts say what somebody should look after. */
  readonly notices: NoticeBoard;
  /** Shows what must not be in the log: the first token. */
  readonly print?: (text: string) => void;
  /** Set if no person runs this server: it has `admin.token` before it is started, a new one if that was lost. */
  readonly isLocalMemory?: boolean;
  /** Lets parts learn of errors that nobody catches. */
  readonly within?: Within;
}

export interface Server {
  readonly grpcPort: number;
  readonly httpPort: number;
  /** True if calls on that port need no token. */
  readonly isOpen: boolean;
  /** What else people are told at the start, such as where it can be reached: a label, and a text. */
  readonly places: readonly (readonly [label: string, place: string])[];
  /** The key that verifies what this node signs for all of its contexts together, as text for verifiers. */
  logKey(): Promise<string>;
  /** Resolves when a part failed too often and the server has stopped itself. */
  readonly crashed: Promise<Error>;
  /** Resolves if the settings are not those of the others that it works with. It goes on until it is stopped. */
  readonly misfit: Promise<ConfigError>;
  /** Takes a part of the tree for crashed, such as `ledger/storage`; false if it does not run. */
  fail(path: string, error: Error): boolean;
  /** Reads again what may change in files while the server runs, such as certificates and keys. */
  reload(): void;
  /**
   * Ends watches, lets calls end within the configured grace, closes the storage. Never rejects, and resolves a few seconds after
   * the grace at the latest, whatever is left.
   */
  stop(): Promise<void>;
}

/**
 * Starts everything. Rejects if a part cannot start, with nothing left running; with ConfigError if a file that a
 * setting names cannot be used; with ListenError or, for gossip, LedgerError if an address cannot be used.
 */
export async function startServer(options: ServerOptions): Promise<Server> {
  const { config, log, notices, postgres } = options;
  const answers = answerBudget();
  const clock = createSystemClock();
  const renewals = new Renewals(clock, notices);
  const storage = new ReplaceableStore();
  const { store } = storage;
  const readProcess = watchProcess(options.process);
  const ability = new WriteAbility({
    trouble: () => ledger.appendTrouble,
    damaged: () => ledger.scrubbed.damaged,
  });
  const metrics: PrometheusMetrics = new PrometheusMetrics({
    clock,
    build: options.build,
    totals: () => store.totals(),
    queued: () => ledger.queued,
    answersHeld: () => answers.held,
    watches: () => ledger.watchCounts(),
    process: readProcess,
    scrub: () => ledger.scrubbed,
    erased: () => ledger.erasures.erased,
    further: () =>
      access.metrics() +
      (extension?.metrics() ?? "") +
      (database?.metrics() ?? "") +
      backups.verified.metrics() +
      (witnesses?.metrics() ?? "") +
      tenants.metrics(),
    checks: () => readiness.checks(),
  });
  const refusals = new RefusalLog({ log, notices, nowMs: () => clock.monotonicMs() });
  const hasher = await loadHasher();
  const { data: directory, keyFile, logName, nodeName } = config;
  const isShared = postgres !== undefined;
  const signer = new NodeSigner({ directory, keyFile, isShared, logName, nodeName, clock, hasher, notices });
  const witnesses: Witnessing | undefined =
    (config.witnessPolicy ?? config.witnessLogs ?? config.timestampUrl) === undefined
      ? undefined
      : (await import("./witnessing.ts")).witnessing({
          ...{ config, log, notices, renewals, clock, random: systemRandom, hasher, signer },
          ledger: () => extension?.ledger ?? ledger,
          peerKeys: async (origin) => (await extension?.peerKeys?.(origin)) ?? [],
        });
  const ledgerParts: ServerInside["ledgerParts"] = {
    store,
    others: postgres,
    clock,
    random: systemRandom,
    hasher,
    zstd: createZstd(),
    inflate,
    observer: {
      commit(commit) {
        ability.committed();
        refusals.committed();
        metrics.commit(commit);
      },
      refused: (error) => refusals.refused(error),
      ...damageReports(log, () => readiness.changed()),
      ...dateReports(log, notices),
    },
    signer,
    outsiders: witnesses?.outsiders,
    scrubRate: config.scrubRate,
  };
  const draining = new AbortController();
  const over = new AbortController();
  over.signal.addEventListener("abort", () => postgres?.stopWaiting());
  const ports = (): { grpc: number; http: number } => ({
    grpc: listening.grpc.port,
    http: listening.http.port,
  });
  const extension = plugged[0]?.({
    ...{ config, log, ledgerParts, ports, version: options.build.version, draining: draining.signal },
    identity: () => ({ ...signer.identity, logName: signer.logName }),
    renewals,
    canWrite: () => ability.isAble,
    changed: () => readiness.changed(),
  });
  const ledger: Ledger = extension?.local ?? new Ledger(ledgerParts);
  const backups: Backups = backupsOf({ ledger, store, signer, clock, hasher }, extension);
  const readiness: TreeReadiness = new TreeReadiness({
    ...{ ledger, extension },
    notices: { checks: () => [...backups.verified.checks(), ...notices.checks()] },
    tree: () => tree.state(),
    report: () => ({ ...extension?.report(), database: postgres?.reading }),
  });
  notices.subscribe(() => readiness.changed());
  const shutdown = { draining: draining.signal, over: over.signal };
  const local = {
    ...{ clock, watchersOf: (contextId: string) => ledger.watchersOf(contextId) },
    self: () => ({
      ...{ nodeId: signer.identity.nodeId, name: signer.identity.nodeName },
      rpcAddress: formatHostPort({ ...config.grpc, port: ports().grpc }),
      httpAddress: formatHostPort({ ...config.http, port: ports().http }),
    }),
  };
  const database = postgres && onPostgres(postgres, signer, local);
  const groups = database?.groups ?? extension?.groups ?? new LocalGroups(local);
  const discovery = { groups, clock, random: systemRandom, draining: draining.signal };
  const tenants = tenantLimits({
    ...ledgerParts,
    config,
    log,
    renewals,
    ledger: extension?.ledger ?? ledger,
  });
  const sources = await callerSources({ config, log, clock, notices, renewals, draining: draining.signal });
  const access = createAccess({
    ...{ log, clock, notices, draining: draining.signal },
    inherited: () => store.inheritedAccess(),
    olderServers: () => ledger.erasures.olderServers(),
    sources,
    writesOf: tenants.writesOf,
    needsTokenFile: options.isLocalMemory ?? false,
    config,
    ledger: extension?.ledger ?? ledger,
  });
  const services: Served[] = [
    ...(extension?.services ?? []),
    discoveryOf(discovery),
    access.service,
    backups.service,
    erasureService(extension?.erasures ?? ledger.erasures, ledger.erasures),
  ];
  const common = { metrics, readiness, shutdown, answers, notices, renewals };
  const answering = { ledger: extension?.ledger ?? ledger, services, gates: access.gates, ...common };
  const listening = listenerParts({
    config,
    log,
    ...answering,
    witnessDoors: witnesses?.doors,
    version: options.build.version,
  });
  const parts = {
    config,
    notices,
    storage,
    ledger,
    signer,
    clock,
    listening,
    extension,
    startWitnessing: witnesses?.start,
  };
  const opened = async (): Promise<void> => {
    await database?.opened();
    await extension?.opened();
  };
  const root = supervisedParts({ ...parts, opened, openStore: options.openStore, draining: draining.signal });
  const tree = new SupervisionTree(root, {
    clock,
    ...(options.within === undefined ? {} : { within: options.within }),
    onEvent: (event) => {
      logEvent(log, event);
      if (event.kind === "restarted") metrics.childRestarted(event.path);
      readiness.changed();
    },
  });
  await tree.start();
  access.listensOn(listening.http.port);
  renewals.start();
  backups.verified.follow(draining.signal);
  // The listeners have their ports now. The next heartbeat tells them otherwise.
  await postgres?.announce().catch(() => {});
  await access.start(options.print);
  const guard = new DescriptorGuard({
    ...{ open: openFiles, max: openFilesMax, clock, notices },
    close: () => {
      for (const { running } of [listening.grpc, listening.http]) running?.close();
    },
    reopen: () => {
      for (const { running } of [listening.grpc, listening.http]) running?.reopen();
    },
  });

  const witnessKey = witnesses?.doors.witness?.verifierKey;
  let stopped: Promise<void> | undefined;
  return {
    grpcPort: listening.grpc.port,
    httpPort: listening.http.port,
    isOpen: policyOf(config, config.http) !== "everybody",
    places: [
      ...(extension?.places() ?? []),
      ...(witnessKey === undefined ? [] : [["key of this witness", witnessKey] as const]),
      ...config.retain.map((rule) => ["retain", rule] as const),
    ],
    logKey: async () => (await ledger.integrity.verifierKeys({ kind: "node" })).keys[0] ?? "",
    crashed: tree.crashed,
    misfit: extension?.misfit ?? new Promise(() => {}),
    fail: (path, error) => tree.fail(path, error),
    reload: () => renewals.renewAll(),
    stop: () =>
      (stopped ??= (async () => {
        guard.stop();
        renewals.stop();
        readiness.drain();
        await tenants.close();
        draining.abort(shuttingDown());
        ledger.endWatches(goingAway());
        extension?.endWatches(goingAway());
        const cut = clock.after(Math.max(0, config.drainMs - lastWordsMs), () => over.abort(shuttingDown()));
        // Together, so that they share the grace; the tree stops its parts one after the other.
        const ended = Promise.all([
          listening.grpc.running?.stop(config.drainMs),
          listening.http.running?.stop(config.drainMs),
        ]);
        const all = Promise.all([tree.stop(), ended]).then(() => true);
        const late = Promise.withResolvers<false>();
        const graceMs = Math.max(config.drainMs, extension?.goodByeMs ?? 0);
        const giveUp = clock.after(graceMs + lastStepsMs, () => late.resolve(false));
        const isWhole = await Promise.race([all, late.promise]);
        // Nothing that was acknowledged depends on an end in good order.
        if (!isWhole) log.warn("the stop was cut short: a part did not end in time", { tree: tree.state() });
        giveUp();
        cut();
      })()),
  };
}

function logEvent(log: Log, event: SupervisionEvent): void {
  const { kind, path } = event;
  switch (kind) {
    case "crashed":
    case "stop-failed":
      return log.error(`a part ${kind}`, { part: path, error: event.error, stack: event.error.stack });
    case "gave-up":
      return log.error(`a part ${kind}`, { part: path, error: event.error });
    case "restarted":
      return log.warn("a part was restarted", { part: path, tookMs: Math.round(event.tookMs) });
    case "backing-off":
      return log.warn("a part waits before it is restarted", { part: path, delayMs: event.delayMs });
    case "started":
    case "stopped":
      return log.debug(`a part has ${kind}`, { part: path });
  }
}

function goingAway(): LedgerError {
  return refused("SHUTTING_DOWN", "the server is shutting down");
}
