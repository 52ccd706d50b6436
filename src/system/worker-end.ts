/** Calls `ended` when a Worker fails, and when it exits. Resolves once it is gone. */
export function onWorkerEnd(worker: Worker, ended: (reason: string) => void): Promise<void> {
  // Bun puts the program's text before the error.
  worker.addEventListener("error", ({ message }) => ended(/^\w*error: (.*)/im.exec(message)?.[1] ?? message));
  return new Promise((resolve) =>
    worker.addEventListener("close", () => {
      resolve();
      ended("it exited");
    }),
  );
}
