/**
 * Runs a line of the shell, with `argument` as $1, on disposal or when this process ends in any way, even by `kill -9`.
 * Its output goes to this process's standard error.
 */
export function cleanUpAtEnd(line: string, argument: string): AsyncDisposable {
  // Its input ends with this process, and a signal to this process's group does not reach it.
  const waiter = Bun.spawn(["/bin/sh", "-c", `read -r _; ${line}`, "sh", argument], {
    stdio: ["pipe", 2, "ignore"],
    detached: true,
  });
  return {
    async [Symbol.asyncDispose]() {
      await waiter.stdin.end();
      await waiter.exited;
    },
  };
}
