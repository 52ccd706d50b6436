import { readdirSync, readFileSync } from "node:fs";

/** By the id of the thread. */
export type ThreadCpuMs = ReadonlyMap<number, number>;

/** Returns the CPU time of a server's main thread and of its Workers. The runtime's other threads work in parallel. */
export function threadCpuMs(pid: number): ThreadCpuMs {
  const times = new Map<number, number>();
  for (const id of readdirSync(`/proc/${pid}/task`).map(Number)) {
    const read = (file: string): string => readFileSync(`/proc/${pid}/task/${id}/${file}`, "utf8");
    try {
      if (id === pid || read("comm").startsWith("Worker"))
        times.set(id, Number.parseInt(read("schedstat"), 10) / 1e6);
    } catch {
      // The thread has ended.
    }
  }
  return times;
}
