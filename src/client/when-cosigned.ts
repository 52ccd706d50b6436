import type { Hasher } from "../core/hasher.ts";
import { readFailure } from "./failure.ts";
import { cosignedEvidence, type EntryName, lacksWitnesses, type Source } from "./make-evidence.ts";
import { pause } from "./pause.ts";

export interface ProveOptions {
  readonly hasher: Hasher;
  /** Does not wait for witnesses: the operator alone signs. */
  readonly unwitnessed?: boolean | undefined;
  /** Has the witnesses cosign each context itself, now, which rules out a second history. */
  readonly cosignContext?: boolean | undefined;
  /** Called before each wait for the next round of the witnesses. */
  readonly onWait?: (() => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Two rounds of the witnesses, at their usual interval. */
const witnessWaitMs = 130_000;
const witnessPollMs = 500;

/** Waits until the witnesses have cosigned an entry, and returns its evidence. `lacksWitnesses` tells the refusal of a server without any. */
export async function whenCosigned(
  source: Source,
  entry: EntryName,
  { hasher, unwitnessed = false, cosignContext = false, onWait }: ProveOptions,
): ReturnType<typeof cosignedEvidence> {
  for (let waitedMs = 0; ; waitedMs += witnessPollMs) {
    try {
      return await cosignedEvidence(source, hasher, { ...entry, unwitnessed, cosignContext });
    } catch (error) {
      if (readFailure(error).reason !== "NOT_COSIGNED_YET" || waitedMs >= witnessWaitMs) throw error;
    }
    onWait?.();
    await pause(witnessPollMs, source.signal);
  }
}

/** Like {@link whenCosigned}, but on a server without witnesses the operator alone signs the same two steps. */
export async function twoStepEvidence(
  source: Source,
  entry: EntryName,
  options: ProveOptions,
): ReturnType<typeof cosignedEvidence> {
  return await whenCosigned(source, entry, options).catch((error: unknown) => {
    if (!lacksWitnesses(error) || options.cosignContext === true) throw error;
    return cosignedEvidence(source, options.hasher, { ...entry, unwitnessed: true });
  });
}
