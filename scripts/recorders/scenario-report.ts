/**
 * A recorder's report of a run whose facts it knows. It is printed as one line of JSON.
 *
 * @module
 */

import type { LedgerClient } from "../../src/client/index.ts";
import {
  contextsBelow,
  type RecordingName,
  saveRecording,
} from "../../test/recordings/recordings.ts";
import type { Truth } from "../../test/recordings/truth.ts";

export interface ScenarioReport extends RecordingName {
  /** The main context. */
  readonly context: string;
  /** Every context whose id begins with it is saved. No other recording has it. */
  readonly prefix: string;
  readonly truth: Truth;
}

export async function saveScenario(
  report: ScenarioReport,
  ledger: LedgerClient,
  home: string,
): Promise<void> {
  const { context, prefix, truth } = report;
  const contexts = await contextsBelow(ledger, prefix);
  if (!contexts.has(context))
    throw new Error(`there is no context ${context} below ${prefix}`);
  await saveRecording(report, { head: { context, truth }, contexts }, home);
}
