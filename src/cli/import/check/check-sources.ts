/**
 * Reads all inputs once before the first write, so that none adds to somebody else's conversation.
 *
 * @module
 */

import { EncodingError } from "../../../system/decode-text.ts";
import { notify } from "../../notices.ts";
import { isCallError } from "../../session.ts";
import { type InputRun, readEntries, withRecognized } from "../import-source.ts";
import { hasEntries } from "../is-stored.ts";
import { encodingRefusal, type Source } from "../source.ts";
import { isTranscript } from "../transcript-source.ts";
import { isChecked } from "./claims.ts";
import { TargetCheck } from "./target-check.ts";

export interface CheckedSources {
  readonly check: TargetCheck;
  /** Those that must be checked as they arrive: pipes that may never end, and inputs with a fault. */
  readonly unchecked: ReadonlySet<Source>;
  /** Those that `importDumps` checks and copies. */
  readonly dumps: ReadonlySet<Source>;
}

/** Throws CollisionError, or if piped chats are in another encoding. A dry run does without a server that does not answer. */
export async function checkSources(run: InputRun, sources: readonly Source[]): Promise<CheckedSources> {
  try {
    return await checkWith(run, sources, true);
  } catch (error) {
    run.session.signal.throwIfAborted();
    if (run.options.dryRun !== true || !isCallError(error)) throw error;
    await run.progress.clear();
    const why = "the server could not be asked, so the input was not checked for the chats of other users";
    await notify(run.session, "unchecked", why);
    return await checkWith(run, sources, false);
  }
}

async function checkWith(
  run: InputRun,
  sources: readonly Source[],
  asksServer: boolean,
): Promise<CheckedSources> {
  const check = new TargetCheck(run.session, run.options);
  const [unchecked, dumps] = [new Set<Source>(), new Set<Source>()];
  // Earlier imports decide where the records go.
  const quiet = { ...run, options: { ...run.options, dryRun: !asksServer }, isQuiet: true };
  // Without a server, inputs can collide only with each other.
  for (const source of asksServer || sources.length > 1 ? sources : [])
    try {
      if (!(await addClaims(quiet, source, check, dumps))) unchecked.add(source);
    } catch (error) {
      run.session.signal.throwIfAborted();
      if (isCallError(error)) throw error;
      if (error instanceof EncodingError) throw encodingRefusal(source, error);
      // The import itself meets the fault, and tells of it.
      unchecked.add(source);
    }
  await check.checkAll(asksServer);
  // A dry run without a server cannot check the rest.
  return asksServer ? { check, unchecked, dumps } : { check, unchecked: new Set(), dumps: new Set() };
}

/** Returns false if the source may never end. */
async function addClaims(
  run: InputRun,
  source: Source,
  { claims }: TargetCheck,
  dumps: Set<Source>,
): Promise<boolean> {
  if (await isTranscript(run, source)) return true;
  return await withRecognized(run, source, async (recognized) => {
    if (recognized === undefined || "telemetryShape" in recognized) return true;
    if (recognized.isDump === true) {
      dumps.add(source);
      // A dry run learns here whether a server answers.
      if (run.options.dryRun !== true && dumps.size === 1) await hasEntries(run.session, recognized.sourceId);
      return true;
    }
    if (source.realPath === "" && recognized.isReadToEnd !== true) return false;
    const input = { label: source.label, sourceId: recognized.sourceId };
    let wantsMore: boolean | undefined;
    await readEntries(run, recognized, {
      isDone: () => wantsMore === false,
      take(entry, draft) {
        wantsMore ??= isChecked(draft, entry);
        if (wantsMore) claims.add(input, entry);
      },
    });
    return true;
  });
}
