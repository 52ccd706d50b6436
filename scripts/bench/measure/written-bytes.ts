/** The bytes that a process has sent to the disk since it began, as Linux counts them. A file system in memory counts none. */
export async function writtenBytes(pid: number): Promise<number> {
  const bytes = /^write_bytes: (\d+)$/m.exec(await Bun.file(`/proc/${pid}/io`).text())?.[1];
  if (bytes === undefined) throw new Error(`Cannot read the writes of process ${pid}: no write_bytes`);
  return Number(bytes);
}
