/**
 * Runs a server on a temporary ledger, and fills it with made-up work.
 *
 * @module
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { resolveConfig, type ServerConfig } from "../../system/config.ts";
import type { Clock } from "../../core/ports.ts";
import { ListenError } from "../listening.ts";
import type { Server } from "../server.ts";
import { connectShop, type Shop } from "./agents.ts";
import { createDemoClock, type DemoClock } from "./clock.ts";
import { liveSteps, monthStartMs, monthSteps } from "./month.ts";
import { labelledEntry } from "./steps.ts";
import { welcomeText } from "./welcome.ts";
import { storyAnswer, storyRefund } from "./work/wrong-fact.ts";

export interface DemoOptions {
  /** Of HTTP; 0 for any free port. */
  readonly port: number;
  /** Whether new work arrives after the month. */
  readonly live: boolean;
  readonly print: (text: string) => Promise<void>;
}

/** What the demo needs of its process. */
export interface DemoHost {
  start(config: ServerConfig, clock: Clock): Promise<Server>;
  /** Calls back however the process ends, unless it is killed. */
  atExit(callback: () => void): void;
  readonly stopping: AbortSignal;
}

const livePauseMs = 10_000;
const indexPollMs = 50;

/** Resolves after `stopping`. Rejects if the server cannot start, or has crashed. */
export async function runDemo({ port, live, print }: DemoOptions, host: DemoHost): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "converge-ledger-demo-"));
  host.atExit(() => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  const nowMs = Date.now();
  const clock = createDemoClock(monthStartMs(nowMs));
  const server = await host.start(demoConfig(directory, port), clock).catch((error: unknown) => {
    throw explainedStart(error, port);
  });
  const url = `http://127.0.0.1:${server.httpPort}`;
  const { stopping } = host;
  const work = async (): Promise<never> => {
    const shop = await connectShop(url);
    await fill(shop, clock, nowMs, stopping);
    const refund = labelledEntry(shop, storyRefund);
    const answer = await lostParcelAnswer(shop);
    await print(welcomeText({ url, directory, live, refund, answer, verifierKey: await server.logKey() }));
    await print(`ready in ${Math.round(performance.now())} ms\n`);
    for (let index = 0; ; index += 1) {
      await sleep(livePauseMs, undefined, { signal: stopping });
      if (live) await workLive(shop, index, stopping);
    }
  };
  try {
    throw await Promise.race([work(), server.crashed]);
  } catch (error) {
    if (!stopping.aborted) throw error;
  } finally {
    await server.stop();
  }
}

/** Takes nothing from the environment or a settings file, which are meant for real ledgers. */
function demoConfig(data: string, port: number): ServerConfig {
  const flags = { data, http: `127.0.0.1:${port}`, grpc: "127.0.0.1:0", logLevel: "warn", drainMs: "500" };
  return resolveConfig("server", { flags, env: {} }).config;
}

/** The server's own message names `--http`, a flag that the demo does not have. */
function explainedStart(error: unknown, port: number): unknown {
  if (!(error instanceof ListenError) || port === 0) return error;
  const message = `cannot listen on --port ${port}: it is in use or not permitted; leave the flag out to get a free port`;
  return new Error(message, { cause: error });
}

async function fill(shop: Shop, clock: DemoClock, nowMs: number, stopping: AbortSignal): Promise<void> {
  for (const step of monthSteps(nowMs)) {
    stopping.throwIfAborted();
    clock.heldAtMs = step.atMs;
    await step.run(shop);
  }
  clock.heldAtMs = undefined;
  while (!(await shop.operator.search(storyRefund)).complete)
    await sleep(indexPollMs, undefined, { signal: stopping });
  // The order by cost waits for the catalog and loads the prices, which would otherwise delay the first screen.
  await shop.operator.conversations({ sort: "cost", limit: 1, signal: stopping });
}

async function lostParcelAnswer({ operator }: Shop): Promise<string> {
  const [hit] = (
    await operator.search(`"${storyAnswer}"`, {
      prefix: "langgraph/",
      where: { "meta.channel": "messages" },
      limit: 1,
    })
  ).hits;
  if (hit === undefined) throw new Error("the demo has no answer about the lost parcel");
  return `${hit.context}@${hit.entry.sequence}`;
}

async function workLive(shop: Shop, index: number, signal: AbortSignal): Promise<void> {
  for (const step of liveSteps(index, Date.now())) {
    await sleep(Math.max(0, step.atMs - Date.now()), undefined, { signal });
    await step.run(shop);
  }
}
