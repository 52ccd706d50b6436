/**
 * The background job that examines new entries while questions about users come, so that these find the work done.
 *
 * @module
 */

import { type BackgroundJob, startJob } from "../../system/tasks/background-job.ts";
import { standBackMs, type StandsBack } from "../../system/tasks/foreground.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";
import type { Catalog } from "./catalog.ts";
import { allIds } from "./id-ranges.ts";
import { markPages } from "./stored-rows.ts";

/** Most chats are read within a few seconds anyway, and a question examines the rest of that time in one task. */
const passEveryMs = 4000;
/** The job rests at least this multiple of a pass's time. */
const restFactor = 4;
/** It sleeps unless two questions have come in this time. */
const demandMs = 600_000;
/** A larger backlog is that of a build, whose contexts are read soon. */
const marksMax = 5000;

export function startStaleUsersJob(
  { parts, writer, staleUsers }: Catalog,
  standsBack?: StandsBack,
): BackgroundJob {
  const { store, clock } = parts;
  let examinedVersion: number | undefined;
  const pass = async (signal: AbortSignal): Promise<void> => {
    const version = (await writer.snapshot())?.version;
    if (version === examinedVersion || (await store.countMarks()) > marksMax) return;
    await staleUsers.follow();
    for await (const marks of markPages(store, [allIds]))
      await staleUsers.mayBeOf([], marks, signal, version ?? 0);
    examinedVersion = version;
  };
  const run = async (signal: AbortSignal): Promise<number> => {
    await staleUsers.untilWanted(demandMs);
    if (standsBack?.() === true) return standBackMs;
    const beganMs = clock.monotonicMs();
    // The job of the catalog meets a failure too, and reports it.
    await pass(signal).catch(() => {});
    return Math.max(passEveryMs, restFactor * (clock.monotonicMs() - beganMs));
  };
  return startJob({ clock, firstDelayMs: 0, run: (signal) => orAborted(run(signal), signal) });
}
