/**
 * Fetches the records of a kept trace from the reading thread that has it, without their contents.
 *
 * @module
 */

import { readNothing, type RecordHead } from "./formats/otel/trace-reader.ts";
import type { ReadingCall } from "./ledger-port.ts";
import type { KeptTrace } from "./read-progress.ts";
import type { ReadingTask } from "./threads/reading-task.ts";

type Outline = Omit<KeptTrace, "records"> & { readonly records: readonly RecordHead[] };

export const keptOutlineTask: ReadingTask<string, Promise<Outline | undefined>> = {
  name: "kept outline",
  async run({ readers }, contextId) {
    const trace = readers?.traceOf(contextId);
    const heads = trace?.records.map(({ readContents: _contents, ...head }) => head) ?? [];
    // A service may be named by any JSON, whose long numbers cannot be cloned.
    if (heads.some(({ serviceName }) => typeof serviceName === "object")) return undefined;
    return trace && { ...trace, records: heads, isAbridged: true };
  },
};

/** The id of a trace does not tell its chat, so all threads are asked. After a failure the caller reads the entries. */
export async function keptOutlineOf(call: ReadingCall, contextId: string): Promise<KeptTrace | undefined> {
  if (call.threads === undefined || call.readers === undefined) return undefined;
  const order = { name: keptOutlineTask.name, call, input: contextId, host: {} };
  const asked = call.threads.all
    .filter(({ isStarted }) => isStarted)
    .map((thread) => thread.run(order).catch(() => undefined));
  const outline = (await Promise.all(asked)).find(Boolean) as Outline | undefined;
  if (outline === undefined) return undefined;
  const records = outline.records.map((head) => ({ ...head, readContents: readNothing }));
  return { ...outline, records };
}
