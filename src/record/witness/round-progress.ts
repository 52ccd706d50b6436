/** How far the rounds for `--witness-contexts` have come. Stored as JSON. */
export interface Progress {
  /** The log, the patterns and the policy for which the rest holds. */
  readonly scope: string;
  /** The number of leaves of the log of logs that are dealt with. */
  readonly position: number;
  /** The index of the pattern that is being listed, and the last id of it that is dealt with; null between sweeps. */
  readonly sweep: { readonly pattern: number; readonly after: string } | null;
  /** Why a context was left out since the last sweep began; null if none was. */
  readonly missed: string | null;
}

export const sweepStart = { pattern: 0, after: "" } as const;

/** Returns undefined if there is no text, or it is damaged. */
export function parseProgress(text: string | undefined): Progress | undefined {
  try {
    const progress = JSON.parse(text ?? "") as Progress;
    const { scope, position, sweep, missed } = progress;
    const isCount = (value: number): boolean => Number.isSafeInteger(value) && value >= 0;
    const hasSweep = sweep === null || (isCount(sweep.pattern) && typeof sweep.after === "string");
    const hasMissed = missed === null || typeof missed === "string";
    return typeof scope === "string" && isCount(position) && hasSweep && hasMissed ? progress : undefined;
  } catch {
    return undefined;
  }
}
