import { refused } from "../core/reasons.ts";
import type { ServerConfig } from "../config.ts";
import { asError, LedgerError } from "../core/errors.ts";
import type { Notices } from "../core/log.ts";
import type { Clock } from "../core/ports.ts";
import { parseRetention } from "../core/retention.ts";
import { startUpkeep } from "../erasure/upkeep.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { OpenStore } from "../ledger/store-port.ts";
import type { NodeSigner } from "../proofs/keys/node-signer.ts";
import type { Extension, ExtensionPart } from "./extension.ts";
import { ClosableListener, type Listening } from "./listening.ts";
import type { ReplaceableStore } from "../store/replaceable-store.ts";
import type { ChildSpec, Group, RestartPolicy, RunningChild } from "../supervisor/spec.ts";

const restartPolicy: RestartPolicy = {
  maxRestarts: 10,
  withinMs: 60_000,
  backoff: { minMs: 50, maxMs: 5000 },
};
const startTimeoutMs = 120_000;
const storageStopMs = 60_000;
const keeperStopMs = 10_000;

export interface SupervisedParts {
  readonly config: ServerConfig;
  readonly notices: Notices;
  /** Opens the storage; called once for every start of that part. Rejects with StoreOpenError. */
  readonly openStore: () => Promise<OpenStore>;
  /** The storage is open and the keys are read, and nobody is served yet. */
  readonly opened: () => Promise<void>;
  readonly storage: ReplaceableStore;
  readonly ledger: Ledger;
  readonly signer: NodeSigner;
  readonly clock: Clock;
  readonly listening: { readonly grpc: Listening; readonly http: Listening };
  readonly extension: Extension | undefined;
  /** Starts what the server does with witnesses, if it does anything. */
  readonly startWitnessing: (() => Promise<RunningChild>) | undefined;
  /** Has fired if parts stop because the server stops, and not because they failed. */
  readonly draining: AbortSignal;
}

/** Returns the parts of a server, in the order in which they start; they stop in the opposite one. */
export function supervisedParts(parts: SupervisedParts): Group {
  const {
    config,
    notices,
    openStore,
    storage: replaceable,
    ledger,
    signer,
    clock,
    listening,
    draining,
    extension,
  } = parts;
  const storage = child("storage", storageStopMs, async () => {
    const opened = await openStore();
    const failed = async (error: unknown): Promise<never> => {
      replaceable.detach();
      await opened.abort();
      throw error;
    };
    await signer.begin(opened).catch(failed);
    replaceable.attach(opened);
    await parts.opened().catch(failed);
    let hasCrashed = false;
    const crashed = opened.crashed.finally(() => (hasCrashed = true));
    return {
      crashed,
      async stop() {
        const inOrder = draining.aborted && !hasCrashed;
        if (inOrder) await ledger.drained();
        replaceable.detach();
        await (inOrder ? opened.close() : opened.abort());
      },
    };
  });
  const watch = child("watch", 1000, async () => ({
    crashed: ledger.watchesFailed,
    stop: async () => ledger.endWatches(watchRestarting()),
  }));
  const keeper = child("log", keeperStopMs, async () =>
    startLogKeeper({
      update: () => ledger.updateNodeLog(),
      clock,
      intervalMs: config.logIntervalMs,
      notices,
    }),
  );
  const scrub = child("scrub", keeperStopMs, async () => {
    const rules = config.retain.flatMap((text) => parseRetention(text) ?? []);
    const local = ledger.erasures;
    const stopErasing = startUpkeep({ local, erasures: extension?.erasures ?? local, rules, clock, notices });
    const stopScrub = ledger.startScrub();
    return {
      stop() {
        stopErasing();
        return stopScrub();
      },
    };
  });
  const servers: ChildSpec = {
    name: "servers",
    children: [
      listenerChild("grpc", listening.grpc, config.drainMs, draining),
      listenerChild("http", listening.http, config.drainMs, draining),
    ],
    ...restartPolicy,
  };
  const extended = (added: readonly ExtensionPart[] = []): ChildSpec[] =>
    added.map(({ name, stopTimeoutMs, start }) => child(name, stopTimeoutMs, start));
  const children = [storage, watch, keeper, scrub, ...extended(extension?.early)];
  if (parts.startWitnessing !== undefined)
    children.push(child("witnessing", keeperStopMs, parts.startWitnessing));
  children.push(servers, ...extended(extension?.late));
  return { name: "ledger", children };
}

/** What is left of a listener that failed is cut at once, so that it is back at once. */
function listenerChild(
  name: string,
  listening: Listening,
  drainMs: number,
  draining: AbortSignal,
): ChildSpec {
  return child(name, drainMs + 2000, async () => {
    const listener = await ClosableListener.start((port) => listening.start(port), listening.port);
    listening.port = listener.port;
    listening.running = listener;
    return { crashed: listener.crashed, stop: () => listener.stop(draining.aborted ? drainMs : 0) };
  });
}

function child(name: string, stopTimeoutMs: number, start: () => Promise<RunningChild>): ChildSpec {
  return { name, startTimeoutMs, stopTimeoutMs, start, ...restartPolicy };
}

function watchRestarting(): LedgerError {
  return refused("WATCH_RESTARTED", "the server has restarted its watches");
}

/** What it is called in `/readyz` and in the log. */
const notice = "log-of-logs";

export interface LogKeeperParts {
  /** Brings the log of logs up to date. */
  readonly update: () => Promise<void>;
  readonly clock: Pick<Clock, "after">;
  readonly intervalMs: number;
  readonly notices: Notices;
}

/** Brings the log of logs up to date at intervals until it is stopped. */
export function startLogKeeper({ update, clock, intervalMs, notices }: LogKeeperParts): RunningChild {
  let isStopped = false;
  let crash: (error: Error) => void;
  const crashed = new Promise<Error>((resolve) => (crash = resolve));
  let working = Promise.resolve();
  let cancel = arm();
  return {
    crashed,
    async stop() {
      isStopped = true;
      cancel();
      await working;
    },
  };

  function arm(): () => void {
    return clock.after(intervalMs, () => {
      working = work();
    });
  }

  async function work(): Promise<void> {
    try {
      await update();
      notices.clear(notice);
    } catch (error) {
      if (!(error instanceof LedgerError)) return crash(asError(error));
      notices.raise(notice, { ok: true, detail: `it is not up to date: ${error.message}` });
    }
    if (!isStopped) cancel = arm();
  }
}
