/**
 * The erasures of conversations that one server carries out, and the exports that share their plan. The readers are loaded with the first.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import { FairQueue } from "../../system/tasks/fair-queue.ts";
import { Foreground } from "../../system/tasks/foreground.ts";
import { JobLine } from "../../system/tasks/job-line.ts";
import type { ErasureEvent, ErasureRequest } from "./model/request.ts";
import type { ServerPortParts } from "./server-port.ts";
import { type ExportUser, userExporter } from "../export/user-exports.ts";

type Erasing = AsyncGenerator<ErasureEvent, void>;

/** A step takes up to two places among the scans. */
const runningMax = 4;
const waitingMax = 1024;

export class ConversationErasures {
  readonly exportUser: ExportUser;
  readonly #parts: ServerPortParts;
  readonly #steps = new FairQueue({ runningMax, waitingMax, calls: "erasures of conversations" });
  readonly #userErasures: JobLine;
  readonly #foreground: Foreground;

  constructor(parts: ServerPortParts, foreground: Foreground = new Foreground()) {
    this.#parts = parts;
    this.#foreground = foreground;
    this.exportUser = userExporter(parts, foreground);
    const line = { runningMax, waitingMax, calls: "erasures of users" };
    this.#userErasures = new JobLine(parts.notes.clock, line);
  }

  /** Works at the pace of the consumer, which holds no place while it waits. Throws LedgerError, or the reason of the signal. */
  erase(pass: Pass, request: ErasureRequest, signal: AbortSignal): Erasing {
    const events = this.#inSteps(pass, request, signal);
    // The deletion of one chat is short, and a person waits for it.
    return request.user === undefined ? events : this.#userErasures.run(pass.caller, signal, events);
  }

  async *#inSteps(pass: Pass, request: ErasureRequest, signal: AbortSignal): Erasing {
    const { eraseConversations } = await import("./erase.ts");
    const { ServerErasurePort } = await import("./server-port.ts");
    const port = new ServerErasurePort(this.#parts, pass, signal);
    using _ = port.series;
    const steps = eraseConversations(port, request);
    for (;;) {
      const step = this.#steps.run(pass.caller, signal, () => steps.next());
      const { done, value } = await this.#foreground.during(step);
      if (done === true) return;
      // Erasures that wait for a clean-up hold no place, so any number can share it.
      if (value.case === "pause") await this.#foreground.during(value.until);
      else yield value;
    }
  }
}
