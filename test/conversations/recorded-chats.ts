/**
 * The recordings of the scenario `chat`: the model's log, and each context below the adapter's prefix.
 *
 * @module
 */

import type { LedgerClient } from "../../src/client/index.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { contextsBelow, loadRecording, recordingFiles, saveRecording } from "../recordings/recordings.ts";

export interface LoggedCall {
  readonly id: string;
  readonly model: string;
  readonly text: string;
  readonly calls: readonly { readonly id: string; readonly name: string; readonly fails: boolean }[];
  /** Includes `cached`. */
  readonly input: number;
  readonly cached: number;
  readonly output: number;
}

export interface ChatReport {
  /** Also the name of its model. The adapter's prefix is `NAME/`. */
  readonly name: string;
  /** The main context. */
  readonly context: string;
  readonly prompts: readonly string[];
}

export interface RecordedChat extends ChatReport {
  readonly log: readonly LoggedCall[];
  readonly contexts: Map<string, Entry[]>;
}

const scenario = "chat";

export const chatNames: readonly string[] = recordingFiles(scenario).map(({ name }) => name);

export async function writeChat(
  report: ChatReport,
  log: readonly LoggedCall[],
  ledger: LedgerClient,
  home: string,
): Promise<void> {
  const head = { ...report, log: log.filter(({ model }) => model === report.name) };
  const contexts = await contextsBelow(ledger, `${report.name}/`);
  await saveRecording({ scenario, name: report.name }, { head, contexts }, home);
}

export function readChat(name: string): RecordedChat {
  const { head, contexts } = loadRecording<Omit<RecordedChat, "contexts">>({ scenario, name });
  return { ...head, contexts };
}
