/**
 * Tracks the work that goes on without a timer. The server is idle when none is left in any thread.
 *
 * @module
 */

import { builtinModule, intercept } from "./intercept.ts";
import { notify, shared, waitAsync } from "./shared-state.ts";

const realSetImmediate = setImmediate;

export function beginWork(): void {
  Atomics.add(shared.pending, 0, 1);
}

/** Takes effect in the next turn of the event loop, when the promises that follow from the work have run. Any thread may call it. */
export function endWork(): void {
  realSetImmediate(() => {
    if (Atomics.sub(shared.pending, 0, 1) === 1) notify(shared.pending, 0);
  });
}

export async function asWork<Result>(start: () => PromiseLike<Result>): Promise<Result> {
  beginWork();
  try {
    return await start();
  } finally {
    endWork();
  }
}

export async function untilIdle(): Promise<void> {
  await new Promise((resolve) => realSetImmediate(resolve));
  for (;;) {
    const pending = Atomics.load(shared.pending, 0);
    if (pending === 0) return;
    await waitAsync(shared.pending, 0, pending).value;
  }
}

/** Tracks the asynchronous functions of the runtime that the server uses. One that is missing here makes the counts vary. */
export function trackRuntime(): void {
  intercept(globalThis, "setImmediate", (proceed) => {
    beginWork();
    const immediate = proceed();
    endWork();
    return immediate;
  });
  intercept<[], Promise<unknown>>(builtinModule("node:timers/promises"), "setImmediate", asWork);
  intercept<[], Promise<unknown>>(WebAssembly, "compile", asWork);
  intercept<[], Promise<unknown>>(WebAssembly, "instantiate", asWork);
  intercept<[], Promise<unknown>>(Bun, "zstdCompress", asWork);
  intercept<[], Promise<unknown>>(Bun, "zstdDecompress", asWork);
}
