export const canTrace: boolean = process.platform === "linux" && canStrace();

/** Returns the calls of all threads in the order in which they returned; a write counts when it begins. */
export function completedCalls(trace: string): string[] {
  const begun = new Map<string, string>();
  const calls: string[] = [];
  for (const line of trace.split("\n")) {
    const [, thread = "", call = ""] = /^(\d+) +(.*)$/.exec(line) ?? [];
    const unfinished = / <unfinished \.\.\.>$/.exec(call);
    const resumed = /^<\.\.\. (\w+) resumed>(.*)$/.exec(call);
    if (unfinished !== null && call.startsWith("write(")) calls.push(call);
    else if (unfinished !== null) begun.set(thread, call.slice(0, unfinished.index));
    else if (resumed === null) calls.push(call);
    else if (resumed[1] !== "write") calls.push((begun.get(thread) ?? "") + (resumed[2] ?? ""));
  }
  return calls;
}

/** strace may be installed and forbidden. */
function canStrace(): boolean {
  if (Bun.which("strace") === null) return false;
  return Bun.spawnSync(["strace", "-o", "/dev/null", "true"], { stdout: "ignore", stderr: "ignore" }).success;
}
