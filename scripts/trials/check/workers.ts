/**
 * What the manual promises of a worker: each entry at least once, in order within its context, and few repeats unless it is told.
 *
 * @module
 */

/** One line of a worker's log. `run` begins a process, which may repeat so many entries. */
export type WorkerEvent =
  | { readonly kind: "run"; readonly repeatsMax: number }
  | { readonly kind: "replay" }
  | { readonly kind: "start" | "end"; readonly contextId: string; readonly sequence: number };

/** Takes the log of each share, and the size of each context. Returns the violations. */
export function checkWorkers(
  logs: readonly (readonly WorkerEvent[])[],
  sizes: ReadonlyMap<string, number>,
): string[] {
  const ended = logs
    .flat()
    .flatMap((event) => (event.kind === "end" ? [`${event.contextId}@${event.sequence}`] : []));
  const stored = [...sizes].flatMap(([contextId, size]) =>
    Array.from({ length: size }, (_, at) => `${contextId}@${at + 1}`),
  );
  const missed = new Set(stored).difference(new Set(ended));
  return [...Array.from(missed, (entry) => `${entry} was never handled`), ...logs.flatMap(checkLog)];
}

function checkLog(log: readonly WorkerEvent[]): string[] {
  const found: string[] = [];
  /** By context, the highest sequence that was handled: ever, since the last replay, and in this run. */
  const [ever, unannounced, inRun] = [
    new Map<string, number>(),
    new Map<string, number>(),
    new Map<string, number>(),
  ];
  const running = new Set<string>();
  let repeatsLeft = 0;
  let mayRepeat = false;
  for (const event of log) {
    if (event.kind === "run" || event.kind === "replay") {
      running.clear();
      inRun.clear();
      if (event.kind === "run") repeatsLeft = event.repeatsMax;
      else unannounced.clear();
      mayRepeat = event.kind === "replay";
      continue;
    }
    const { kind, contextId, sequence } = event;
    const name = `${contextId}@${sequence}`;
    if (kind === "end") {
      running.delete(contextId);
      for (const highest of [ever, unannounced, inRun])
        highest.set(contextId, Math.max(sequence, highest.get(contextId) ?? 0));
      continue;
    }
    if (running.has(contextId)) found.push(`${name} began beside another entry of its context`);
    running.add(contextId);
    if (sequence > (ever.get(contextId) ?? 0) + 1)
      found.push(`${name} began before the entry ahead of it was handled`);
    if (mayRepeat) continue;
    if (sequence <= (inRun.get(contextId) ?? 0))
      found.push(`${name} came twice in one run, without a notice`);
    else if (sequence <= (unannounced.get(contextId) ?? 0) && --repeatsLeft === -1)
      found.push(`with ${name}, a run has repeated more than saveAfterEntries`);
  }
  return found;
}
