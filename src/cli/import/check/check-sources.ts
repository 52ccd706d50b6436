/**
 * Reads all inputs before the first write, so that a fault or a doubt in one leaves nothing stored.
 *
 * @module
 */

import { notify } from "../../notices.ts";
import { isCallError } from "../../session.ts";
import { BatchSender } from "../batch-sender.ts";
import { explainReadFault, type InputRun, withRecognized } from "../import-source.ts";
import { hasEntries } from "../is-stored.ts";
import { readEntries } from "../read-entries.ts";
import type { DateOrder } from "../source-time.ts";
import type { Source } from "../source.ts";
import { checkTelemetry } from "../telemetry/import-telemetry.ts";
import { isTranscript } from "../transcript-source.ts";
import { type Input, inputOf, needsComparison } from "./claims.ts";
import { checkEqualInputs } from "./copies.ts";
import { OverlapCheck } from "./overlap-check.ts";
import { collisionError, TargetCheck } from "./target-check.ts";

export interface CheckedSources {
  readonly check: TargetCheck;
  /** The pipes that may never end, and must be checked as they arrive. */
  readonly unchecked: Set<Source>;
  /** Those that `importDumps` checks and copies. */
  readonly dumps: Set<Source>;
  /** Of the others that have entries. */
  readonly inputs: Map<Source, Input>;
  /** Of those whose dates need one. */
  readonly dateOrders: Map<Source, DateOrder>;
}

/** Throws an Error that names the remedy. A dry run does without a server that does not answer. */
export async function checkSources(run: InputRun, sources: readonly Source[]): Promise<CheckedSources> {
  try {
    return await checkWith(run, sources, true);
  } catch (error) {
    run.session.signal.throwIfAborted();
    if (run.options.dryRun !== true || !isCallError(error)) throw error;
    await run.progress.clear();
    const why = "the server could not be asked, so the input was not checked against the stored entries";
    await notify(run.session, "unchecked", why);
    // Without a server, the dry run itself reads the pipes and the dumps.
    return { ...(await checkWith(run, sources, false)), unchecked: new Set(), dumps: new Set() };
  }
}

async function checkWith(
  run: InputRun,
  sources: readonly Source[],
  asksServer: boolean,
): Promise<CheckedSources> {
  const check = new TargetCheck(run.session, run.options);
  const checked: CheckedSources = {
    check,
    unchecked: new Set(),
    dumps: new Set(),
    inputs: new Map(),
    dateOrders: new Map(),
  };
  // Earlier imports decide where the records go.
  const quiet = { ...run, options: { ...run.options, dryRun: !asksServer }, isQuiet: true };
  for (const source of sources) await explaining(quiet, source, () => rehearse(quiet, source, checked));
  checkEqualInputs(checked.inputs.values());
  await check.checkAll(checked.inputs.values(), asksServer);
  await checkOverlaps(quiet, checked);
  return checked;
}

async function rehearse(run: InputRun, source: Source, checked: CheckedSources): Promise<void> {
  if (await isTranscript(run, source)) return;
  await withRecognized(run, source, async (recognized) => {
    if (recognized === undefined) return;
    if ("telemetryShape" in recognized)
      return source.mayNeverEnd === true ? undefined : await checkTelemetry(run, recognized);
    if (recognized.isDump === true) {
      checked.dumps.add(source);
      // A dry run learns here whether a server answers.
      if (run.options.dryRun !== true && checked.dumps.size === 1)
        await hasEntries(run.session, recognized.sourceId);
      return;
    }
    if (source.mayNeverEnd === true && recognized.isReadToEnd !== true) {
      checked.unchecked.add(source);
      return;
    }
    const dateOrder = await readEntries(run, recognized, {
      isDone: () => false,
      take(entry, draft) {
        const input = checked.inputs.getOrInsertComputed(source, () =>
          inputOf(source, recognized.sourceId, draft, entry),
        );
        checked.check.claims.add(input, entry);
      },
    });
    if (dateOrder !== undefined) checked.dateOrders.set(source, dateOrder);
  });
}

/** Reads an input a second time if it adds to a context whose entries must be compared one by one. */
async function checkOverlaps(run: InputRun, { check, inputs, dateOrders }: CheckedSources): Promise<void> {
  const overlaps = new OverlapCheck(run.session, run.options);
  const compared = new Set(
    check.claims.byContext
      .values()
      .flatMap((claims) => claims.filter(needsComparison).map(({ input }) => input)),
  );
  for (const [source, input] of inputs) {
    if (!compared.has(input)) continue;
    const sender = new BatchSender(
      {
        countOf: (contextId) => check.claims.find(input, contextId)?.entries,
        async write(contextId, entries) {
          const claim = check.claims.find(input, contextId);
          if (claim !== undefined) await overlaps.see(claim, contextId, entries);
          return 0;
        },
      },
      run.session.signal,
      () => {},
    );
    await explaining(run, source, () =>
      withRecognized(run, source, async (recognized) => {
        if (recognized === undefined || "telemetryShape" in recognized) return;
        await readEntries(run, recognized, {
          dateOrder: dateOrders.get(source),
          isDone: () => sender.failure !== undefined,
          async take(entry, _, line) {
            const claim = check.claims.find(input, entry.contextId);
            if (claim !== undefined && needsComparison(claim)) await sender.push({ entry, line });
          },
        });
      }).finally(() => sender.drain()),
    );
    if (sender.failure !== undefined) throw sender.failure.error;
  }
  if (overlaps.doubt !== undefined) throw new Error(overlaps.doubt);
  if (overlaps.collisions.size > 0) throw collisionError("nothing was imported", overlaps.collisions);
}

async function explaining({ session }: InputRun, source: Source, read: () => Promise<void>): Promise<void> {
  try {
    await read();
  } catch (error) {
    session.signal.throwIfAborted();
    throw explainReadFault(source, error);
  }
  session.signal.throwIfAborted();
}
