import type { Within } from "../../src/system/supervisor/spec.ts";

/** Give `within` to a tree. Then `fail` reports an error that nobody has caught in the newest life of the worker at a path. */
export function uncaught(inner: Within = (_path, _failed, start) => start()): {
  readonly within: Within;
  readonly fail: (path: string, error: Error) => void;
} {
  const lives = new Map<string, (error: Error) => void>();
  return {
    within(path, failed, start) {
      lives.set(path, failed);
      return inner(path, failed, start);
    },
    fail(path, error) {
      const failed = lives.get(path);
      if (failed === undefined) throw new Error(`no worker has been started at ${path}`);
      failed(error);
    },
  };
}
