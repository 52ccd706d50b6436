/**
 * The erasures of conversations that one server carries out. The readers are loaded with the first.
 *
 * @module
 */

import type { Pass } from "../../access/pass.ts";
import { FairQueue } from "../../tasks/fair-queue.ts";
import type { ErasureEvent, ErasureRequest } from "./request.ts";
import type { ServerPortParts } from "./server-port.ts";

/** A step takes up to two places among the scans. */
const runningMax = 4;
const waitingMax = 1024;

export class ConversationErasures {
  readonly #parts: ServerPortParts;
  readonly #steps = new FairQueue({ runningMax, waitingMax, calls: "erasures of conversations" });

  constructor(parts: ServerPortParts) {
    this.#parts = parts;
  }

  /** Works at the pace of the consumer, which holds no place while it waits. Throws LedgerError, or the reason of the signal. */
  async *erase(pass: Pass, request: ErasureRequest, signal: AbortSignal): AsyncGenerator<ErasureEvent, void> {
    const [{ eraseConversations }, { ServerErasurePort }] = await Promise.all([
      import("./erase.ts"),
      import("./server-port.ts"),
    ]);
    const events = eraseConversations(new ServerErasurePort(this.#parts, pass, signal), request);
    for (;;) {
      const { done, value } = await this.#steps.run(pass.caller, signal, () => events.next());
      if (done === true) return;
      yield value;
    }
  }
}
