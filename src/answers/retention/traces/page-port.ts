import type { Pass } from "../../../record/access/pass.ts";
import type { ContextSet } from "../../../record/ledger/context-set.ts";
import { ServerErasurePort, type ServerPortParts } from "../../erasure/server-port.ts";
import { BatchLinks } from "../batch-links.ts";

/** The port of a round of `--retain-traces`. The verdicts on one page of contexts share their reads. */
export class PagePort extends ServerErasurePort {
  override readonly links: BatchLinks;
  /** Old traces have none, and the question costs a message to each reading thread. */
  protected override readonly keptReaders = undefined;
  #shared: ContextSet | undefined;

  constructor(parts: ServerPortParts, pass: Pass, signal: AbortSignal) {
    super(parts, pass, signal);
    this.links = new BatchLinks(parts.notes, pass, signal, this.gaps);
  }

  get contexts(): ContextSet {
    return this.contextsToRead();
  }

  /** The port's answers during `work` may be as old as its start. */
  async withSharedReads(work: (contexts: ContextSet) => Promise<void>): Promise<void> {
    this.#shared = super.contextsToRead();
    try {
      await work(this.#shared);
    } finally {
      this.#shared = undefined;
      this.links.forgetAll();
    }
  }

  protected override contextsToRead(...expected: string[]): ContextSet {
    return this.#shared ?? super.contextsToRead(...expected);
  }
}
