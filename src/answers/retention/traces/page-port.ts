import type { ContextSet } from "../../../record/ledger/context-set.ts";
import { ServerErasurePort } from "../../erasure/server-port.ts";

/** The port of a round of `--retain-traces`. The verdicts on one page of contexts share their reads. */
export class PagePort extends ServerErasurePort {
  #shared: ContextSet | undefined;

  /** The port's answers during `work` may be as old as its start. */
  async withSharedReads(work: (contexts: ContextSet) => Promise<void>): Promise<void> {
    this.#shared = super.contextsToRead();
    try {
      await work(this.#shared);
    } finally {
      this.#shared = undefined;
    }
  }

  protected override contextsToRead(...expected: string[]): ContextSet {
    return this.#shared ?? super.contextsToRead(...expected);
  }
}
