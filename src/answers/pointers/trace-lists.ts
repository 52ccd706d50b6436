import type { ReadingTask } from "../../readers/threads/reading-task.ts";
import { readStored, type Records, type TraceRecord } from "../erasure/late/trace-records.ts";

/** Returns the lists that must have a pointer to a trace. */
export const traceListsTask: ReadingTask<string, Promise<string[]>> = {
  name: "trace lists",
  run: async (call, traceId) => [...recordsByList((await readStored(call, traceId)).records).keys()],
};

export function recordsByList(records: Records): Map<string, TraceRecord[]> {
  const byList = new Map<string, TraceRecord[]>();
  for (const record of records)
    for (const list of [record.links.service, record.links.list])
      if (list !== undefined) byList.getOrInsert(list, []).push(record);
  return byList;
}
