import type { Pass } from "../../record/access/pass.ts";
import { FairQueue } from "../../system/tasks/fair-queue.ts";
import type { Foreground } from "../../system/tasks/foreground.ts";
import type { ServerPortParts } from "../erasure/server-port.ts";
import type { ExportEvent, ExportRequest } from "./export-user.ts";

export type ExportUser = (
  pass: Pass,
  request: ExportRequest,
  signal: AbortSignal,
) => AsyncGenerator<ExportEvent, void>;

/** Exports take turns in steps, at the pace of their consumers. While one takes a conversation's files, its export has a place among the scans. */
export function userExporter(parts: ServerPortParts, foreground: Foreground): ExportUser {
  const steps = new FairQueue({ runningMax: 2, waitingMax: 1024, calls: "exports of users" });
  return async function* (pass, request, signal) {
    const { exportUser } = await import("./export-user.ts");
    const { ExportPort } = await import("./export-port.ts");
    const events = exportUser(new ExportPort(parts, pass, signal), request);
    try {
      for (;;) {
        const { done, value } = await foreground.during(steps.run(pass.caller, signal, () => events.next()));
        if (done === true) return;
        yield value;
      }
    } finally {
      await events.return();
    }
  };
}
