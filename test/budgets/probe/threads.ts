/**
 * Counts the messages between threads. Each is pending work from its sending until it is handled.
 *
 * @module
 */

import { basename } from "node:path";
import { count } from "./events.ts";
import { intercept } from "./intercept.ts";
import { beginWork, endWork } from "./pending-work.ts";
import { shared } from "./shared-state.ts";

/** The fields that describe a message of the writer, the search index or a reading thread. */
interface Message {
  readonly kind: string;
  readonly name?: string;
  readonly callee?: string | number;
}

/** Makes each new Worker load `preload` first, and counts its messages in both directions. */
export function countWorkers(preload: string): void {
  globalThis.Worker = new Proxy(Worker, {
    construct(Original, [url, options]: ConstructorParameters<typeof Worker>) {
      const worker = new Original(url, { ...options, preload });
      const { threadId } = worker;
      const name = basename(String(url), ".ts");
      trackMessages(worker);
      intercept(worker, "postMessage", (proceed, [data]) => {
        countMessages(`to ${name}`, data);
        return proceed();
      });
      intercept(worker, "terminate", (proceed) => {
        shared.dueMs[threadId] = Infinity;
        return proceed();
      });
      worker.addEventListener("message", ({ data }) => countMessages(`from ${name}`, data));
      return worker;
    },
  });
}

/** Takes a Worker, or the global object within one. */
export function trackMessages(port: Pick<EventTarget, "addEventListener">): void {
  intercept(port, "postMessage", (proceed) => {
    beginWork();
    return proceed();
  });
  port.addEventListener("message", endWork);
}

/** Small commits and their answers travel through shared memory. */
export function countSignals(): void {
  intercept<[], number>(Atomics, "notify", (proceed) => {
    count("messages", "a signal in shared memory");
    beginWork();
    const woken = proceed();
    if (woken === 0) endWork();
    return woken;
  });
  intercept<[], ReturnType<typeof Atomics.waitAsync>>(Atomics, "waitAsync", (proceed) => {
    const wait = proceed();
    if (wait.async) wait.value.then(endWork).catch(reportError);
    return wait;
  });
}

/** The messages of a list count one by one, because the threads' speed decides which of them travel together. */
function countMessages(direction: string, data: unknown): void {
  for (const { kind, name, callee } of [data].flat() as Message[]) {
    const subject = name ?? (typeof callee === "string" ? callee : "");
    count("messages", `${direction}: ${kind} ${subject}`.trimEnd());
    if (callee === "patch") count("cleanUps", "a patch of an index segment");
    if (kind === "wipe") count("cleanUps", "a wipe of the file");
    if (kind === "start") count(name === "names" ? "userSearches" : "readings", `the task "${subject}"`);
  }
}
