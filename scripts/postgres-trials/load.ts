/**
 * The clients that work all through a round.
 *
 * @module
 */

import type { Auditor } from "./auditor.ts";
import { oneOf, sleepUpTo } from "./chance.ts";
import type { Append } from "./history.ts";
import type { Writer } from "./writer.ts";

export const sharedContexts: readonly string[] = ["shared/a", "shared/b"];

/** Short enough for a retry to overtake an attempt that is still under way. */
const impatient = { timeoutMs: 250 };
const restMsMax = 60;

/** Disposing of it waits for the calls that are under way, and throws if a client has given up. */
export function startLoad(writer: Writer, auditor: Auditor, round: number): AsyncDisposable {
  // The servers also race for the first entry of a context.
  const contexts = [...sharedContexts, `round/${round}`];
  const draft = (): Append => writer.draft(oneOf(contexts), oneOf([1, 1, 3, 8]));
  const clients = [
    () => writer.withKeys(draft(), impatient),
    () => writer.withKeys(draft(), impatient),
    () => writer.withoutKeys(draft()),
    () => writer.withoutKeys(draft()),
    () => writer.atTwoServers(draft()),
    () => writer.andReadBack(draft()),
    () => auditor.audit(oneOf(sharedContexts)),
    () => auditor.auditLogOfLogs(oneOf(sharedContexts)),
  ];
  const end = new AbortController();
  const running = clients.map(async (work) => {
    while (!end.signal.aborted) {
      await work();
      await sleepUpTo(restMsMax);
    }
  });
  const ended = Promise.allSettled(running);
  return {
    async [Symbol.asyncDispose]() {
      end.abort();
      await ended;
      await Promise.all(running);
    },
  };
}
