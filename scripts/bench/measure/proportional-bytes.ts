import { childrenOf, hasEnded } from "../run/suspension.ts";

/** Memory in RAM of a process and its children. A page that several processes share counts once. */
export async function proportionalBytes(pid: number): Promise<number> {
  let bytes = await ownBytes(pid);
  for (const child of childrenOf(pid)) {
    try {
      bytes += await ownBytes(child);
    } catch (error) {
      if (!hasEnded(error)) throw error;
    }
  }
  return bytes;
}

async function ownBytes(pid: number): Promise<number> {
  const summary = await Bun.file(`/proc/${pid}/smaps_rollup`).text();
  return 1024 * Number(/^Pss:\s+(\d+) kB$/m.exec(summary)?.[1] ?? 0);
}
