import type { Notice, Notices } from "../../src/core/log.ts";

export class RecordedNotices implements Notices {
  readonly raised = new Map<string, Notice>();
  readonly #waiting = new Map<string, () => void>();

  raise(name: string, notice: Notice): void {
    this.raised.set(name, notice);
  }

  clear(name: string): void {
    this.raised.delete(name);
    this.#waiting.get(name)?.();
  }

  /** Resolves when it is cleared next. */
  cleared(name: string): Promise<void> {
    return new Promise((resolve) => this.#waiting.set(name, resolve));
  }
}
